const DRAFTS_MAX = 20

/** Text that was typed but not run, oldest first. `shared` is the text in the address at which it was typed. */
export type Drafts = readonly { readonly shared: string; readonly text: string }[]

/** An address without text, such as the menu's link, shows the last draft, wherever that was typed. */
export const textAt = (drafts: Drafts, shared: string): string =>
  drafts.findLast((draft) => shared === '' || draft.shared === shared)?.text ?? shared

export function withTyped(drafts: Drafts, shared: string, text: string): Drafts {
  const others = drafts.filter((draft) => draft.shared !== shared)
  return [...others, { shared, text }].slice(-DRAFTS_MAX)
}

/** Text that has been run has its own address in the browser's history, and that address must show it. */
export const withoutRun = (drafts: Drafts, text: string): Drafts =>
  drafts.filter((draft) => draft.text !== text && draft.shared !== text)
