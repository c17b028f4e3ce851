import { tokensOf } from '../client/tokens.ts'

/**
 * Returns a test for whether a SELECT may read a column, or a member of a struct. It looks only at the names in the text,
 * so it errs on the side of true, and needs no engine.
 */
export function readsFieldOf(select: string): (path: readonly string[]) => boolean {
  const words = tokensOf(select)
    .filter(({ kind }) => kind !== 'comment')
    .map(({ kind, text }) => (kind === 'name' ? text.slice(1, -1).replaceAll('""', '"') : text).toLowerCase())
  const isStar = (word: string, at: number): boolean =>
    word === '*' && ['select', 'distinct', 'all', ',', '.', ')'].includes(words[at - 1]!) && !isProduct(at)
  // `DISTINCT ON (id) *` also has a bracket before the star.
  const isProduct = (at: number): boolean =>
    words[at - 1] === ')' && !['from', ',', 'exclude', 'replace', 'rename'].includes(words[at + 1]!)
  const startsWithFrom = (word: string, at: number): boolean => word === 'from' && (at === 0 || words[at - 1] === '(')
  if (words.some((word, at) => isStar(word, at) || startsWithFrom(word, at) || word === 'columns')) return () => true

  function reads(at: number, [name, ...members]: readonly string[]): boolean {
    if (words[at] !== name!.toLowerCase()) return false
    // `x.lower()` is a call with the whole of x.
    const isWhole = words[at + 1] !== '.' || words[at + 3] === '('
    return members.length === 0 || isWhole || reads(at + 2, members)
  }
  return (path) => words.some((_, at) => reads(at, path))
}
