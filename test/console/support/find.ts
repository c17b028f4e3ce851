import type { Locator, Page } from 'playwright-core'
import { pressOn, typeInto } from './keyboard.ts'

type Scope = Page | Locator
type Name = string | RegExp

export const button = (place: Scope, name: Name): Locator => place.getByRole('button', { name, exact: true })
export const field = (place: Scope, label: Name): Locator => place.getByLabel(label, { exact: true })

/** These helpers operate the page with the keyboard only. */
export const press = (place: Scope, name: Name): Promise<void> => pressOn(button(place, name))
export const follow = (place: Scope, name: Name): Promise<void> =>
  pressOn(place.getByRole('link', { name, exact: true }).first())
export const enter = (place: Scope, label: Name, text: string): Promise<void> => typeInto(field(place, label), text)
export const chooseNext = (place: Scope): Promise<void> =>
  pressOn(place.getByRole('radio', { checked: true }), 'ArrowRight')

/** Waits for the text to appear. Fails on timeout. */
export const sees = (place: Scope, text: Name): Promise<void> =>
  place.getByText(text).filter({ visible: true }).first().waitFor()

/** Returns the cell texts of the first row that contains `hasText`. */
export async function cellsOf(place: Scope, hasText: Name): Promise<string[]> {
  const row = place.getByRole('row').filter({ hasText }).first()
  await row.waitFor()
  return row.getByRole('cell').allInnerTexts()
}
