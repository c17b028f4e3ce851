import { isDeepStrictEqual } from 'node:util'
import { expect } from '@jest/globals'
import type { Page } from 'playwright-core'
import { until } from '../../support/until.ts'

/** Waits until the cells of a column have exactly these texts. */
export async function seeColumn(page: Page, title: string, expected: readonly string[]): Promise<void> {
  let texts: string[] = []
  await until(`${title} is as expected`, async () => {
    const cells = await page.locator(`td[data-title="${title}"]`).allInnerTexts()
    texts = cells.map((text) => text.replaceAll(/\s+/g, ' ').trim())
    return isDeepStrictEqual(texts, expected)
  }).catch(() => expect(texts).toEqual(expected))
}
