const monthOrDay =
  /(?<!\p{L})(?:jan|feb|m[aä]r|apr|ma[iy]|ju[nl]|aug|sep|o[ck]t|nov|de[cz]|mon|tue|wed|thu|fri|sat|sun)(?:uary?|ruary?|ch|il|[eiy]|ust|t?ember|ober|(?:s|nes|rs|ur)?day)?(?!\p{L})/giu

/** Returns what is left of a cell without its numbers, so that `$5.00` and `-$1,200` have the same pattern. */
export const patternOf = (cell: string): string =>
  cell
    .replace(/^https?:\/\/.*/, '0://')
    .replaceAll(/\b[\da-f]{8,}(?:-[\da-f]{4,})*\b/gi, (hex) => (/\d/.test(hex) ? '0' : hex))
    .replaceAll(/\d+(?:[.,:'’\s]\d+)*/g, '0')
    .replaceAll(/^[-+−(]|\)$/g, '')
    .replaceAll(monthOrDay, 'M')

/**
 * Also ignores which unit, currency or capitals a cell has, as in `2 kg` and `500 g`, or `A-17` and `B-4`. A word
 * before the number remains, because `Address 2` is the name of a column that has `Suite 5`.
 */
export const shapeOf = (cell: string): string =>
  patternOf(cell)
    .replaceAll(/\p{Sc}/gu, '$')
    .replaceAll(/(?<=0) ?\p{L}[\p{L} ]*/gu, 'a')
    .replaceAll(/\p{Lu}/gu, 'A')
