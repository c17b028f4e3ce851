/** Capitalizes the first letter, unless the text starts with a URL. */
export const capitalized = (text: string): string => text.replace(/^(?!https?:)./, (first) => first.toUpperCase())

export const sentence = (clause: string): string => `${capitalized(clause)}.`
