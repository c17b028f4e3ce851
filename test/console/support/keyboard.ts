import type { Locator } from 'playwright-core'

const tabsMax = 150

/** Presses Tab until `target` has the focus, and fails if the keyboard cannot reach it. */
async function tabTo(target: Locator): Promise<void> {
  const page = target.page()
  await target.waitFor()
  const focused = target.and(page.locator(':focus'))
  for (let tabs = 0; (await focused.count()) === 0; tabs++) {
    if (tabs === tabsMax) throw new Error(`${tabsMax} presses of Tab do not reach ${target.toString()}`)
    await page.keyboard.press('Tab')
  }
}

/** Tabs to a link or button, waits until it is enabled, and presses a key. */
export async function pressOn(target: Locator, key = 'Enter'): Promise<void> {
  await target.and(target.page().locator(':not([aria-disabled=true])')).waitFor()
  await tabTo(target)
  await target.page().keyboard.press(key)
}

/** Tabs to a field and replaces its text. */
export async function typeInto(target: Locator, text: string): Promise<void> {
  await pressOn(target, 'ControlOrMeta+a')
  await target.page().keyboard.insertText(text)
}
