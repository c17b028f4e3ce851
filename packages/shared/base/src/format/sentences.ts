/** Capitalizes the first letter, unless the text starts with a URL. */
export const capitalized = (text: string): string => text.replace(/^(?!https?:)./, (first) => first.toUpperCase())

export const sentence = (clause: string): string => `${capitalized(clause)}.`

/** Returns text like `a, b and 5 more`, so that a message stays short however many names there are. */
export function listText(names: readonly (string | number)[], shownMax = 8): string {
  const more = names.length - shownMax
  return names.slice(0, shownMax).join(', ') + (more > 0 ? ` and ${more} more` : '')
}
