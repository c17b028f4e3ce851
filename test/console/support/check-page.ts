import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { expect } from '@jest/globals'
import type { Page } from 'playwright-core'

const axeSource = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8')

const wcag = ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa']
const colours = ['color-contrast', 'link-in-text-block']

/**
 * Themes change only the colors, so the rules that do not involve color are checked just once per width. The last
 * variant stays active after the check.
 */
const looks = [
  { colorScheme: 'light', width: 320, rules: colours },
  { colorScheme: 'dark', width: 320, rules: wcag },
  { colorScheme: 'dark', width: 1280, rules: colours },
  { colorScheme: 'light', width: 1280, rules: wcag }
] as const

const violations = (rules: readonly string[]): string => `
  axe.run({ runOnly: ${JSON.stringify(rules)}, resultTypes: ['violations'], preload: false }).then(({ violations }) =>
    violations.flatMap(({ id, nodes }) => nodes
      // An element that the page replaced during the run no longer has a size or a color.
      .filter(({ target }) => document.querySelector(target[0]))
      .slice(0, 3)
      .map(({ html, failureSummary }) => id + ': ' + html + ' ' + failureSummary)))`

/** A floating notice may cover other elements, depending on the scroll position, so the check shows notices inline. */
const unstickNotices = `
  document.adoptedStyleSheets = [new CSSStyleSheet()]
  document.adoptedStyleSheets[0].replaceSync('.notices, .connection-notice { position: static !important }')`

const scrollingSideways = `
  [...document.querySelectorAll(innerWidth < 600 ? 'html, dialog, .table' : 'html, dialog')]
    .filter((element) => element.scrollWidth > element.clientWidth)
    .map((element) => element.tagName + ' scrolls sideways: ' + element.scrollWidth + ' px')`

/**
 * Checks that the current page meets WCAG 2.2 AA (using axe) and does not scroll horizontally. The check covers both
 * themes, at widths of 320 and 1,280 px. If SCREENSHOTS names a directory, each variant is saved there as
 * NAME-THEME-WIDTH.png.
 */
export async function checkPage(page: Page, name: string): Promise<void> {
  await page.locator('.loading').first().waitFor({ state: 'detached' })
  if (await page.evaluate('typeof axe === "undefined"')) await page.evaluate(axeSource)
  await page.evaluate(unstickNotices)
  const faults: string[] = []
  for (const { colorScheme, width, rules } of looks) {
    await page.emulateMedia({ colorScheme })
    await page.setViewportSize({ width, height: 800 })
    const look = `${name}-${colorScheme}-${width}`
    await saveScreenshot(page, look)
    for (const check of [violations(rules), scrollingSideways]) {
      faults.push(...(await page.evaluate<string[]>(check)).map((fault) => `${look}: ${fault}`))
    }
  }
  await page.evaluate('document.adoptedStyleSheets = []')
  expect(faults).toEqual([])
}

async function saveScreenshot(page: Page, name: string): Promise<void> {
  const directory = process.env['SCREENSHOTS']
  if (directory === undefined) return
  const fullPage = (await page.locator('dialog').count()) === 0
  // To hide the caret, Playwright would inject a style, which the content security policy blocks.
  await page.screenshot({ path: join(directory, `${name}.png`), fullPage, caret: 'initial' })
}
