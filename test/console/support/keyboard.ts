import type { Locator } from 'playwright-core'

const tabsMax = 150

/** Presses Tab until `target` has focus. Fails if `target` cannot be reached with the keyboard. */
async function tabTo(target: Locator): Promise<void> {
  const page = target.page()
  await target.waitFor()
  const focused = target.and(page.locator(':focus'))
  for (let tabs = 0; (await focused.count()) === 0; tabs++) {
    if (tabs === tabsMax) throw new Error(`${tabsMax} presses of Tab do not reach ${target.toString()}`)
    await page.keyboard.press('Tab')
  }
}

/** Presses Tab until a link or button has focus, waits until it is enabled, and then presses a key. */
export async function pressOn(target: Locator, key = 'Enter'): Promise<void> {
  await target.and(target.page().locator(':not([aria-disabled=true])')).waitFor()
  await tabTo(target)
  await target.page().keyboard.press(key)
}

/** Presses Tab until the given field has focus, and then replaces the field's text. */
export async function typeInto(target: Locator, text: string): Promise<void> {
  await pressOn(target, 'ControlOrMeta+a')
  await target.page().keyboard.insertText(text)
}
