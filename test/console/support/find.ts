import type { Locator, Page } from 'playwright-core'
import { pressOn, typeInto } from './keyboard.ts'

type Place = Page | Locator
type Name = string | RegExp

export const button = (place: Place, name: Name): Locator => place.getByRole('button', { name, exact: true })
export const field = (place: Place, label: Name): Locator => place.getByLabel(label, { exact: true })

/** These helpers use only the keyboard. */
export const press = (place: Place, name: Name): Promise<void> => pressOn(button(place, name))
export const follow = (place: Place, name: Name): Promise<void> =>
  pressOn(place.getByRole('link', { name, exact: true }).first())
export const enter = (place: Place, label: Name, text: string): Promise<void> => typeInto(field(place, label), text)
export const chooseNext = (place: Place): Promise<void> =>
  pressOn(place.getByRole('radio', { checked: true }), 'ArrowRight')

/** Fails unless the text appears. */
export const sees = (place: Place, text: Name): Promise<void> =>
  place.getByText(text).filter({ visible: true }).first().waitFor()

/** Returns the cell texts of the first row that contains `hasText`. */
export async function cellsOf(place: Place, hasText: Name): Promise<string[]> {
  const row = place.getByRole('row').filter({ hasText }).first()
  await row.waitFor()
  return row.getByRole('cell').allInnerTexts()
}
