import { groupBy } from '@gregor/base'
import { UnreadableText } from '../text/problem.ts'
import { filledCount, isComment, isValue, patternOf, repeatsNames, type Row, shapeOf, widthOf } from './rows.ts'

/** Words that are far more common in a header than in data. */
const commonName =
  /^(?:id|sku|(?:first|last)?[ _]?name|e-?mail|city|country|region|product|item|customer|description|amount|price|quantity)$/i
/** Text that names a column of numbers or its unit, unlike a value such as XL. */
const measure =
  /\p{L}_\p{L}|[([]\D+[)\]]$|^(?:[%\p{Sc}]|°.|qty|total|count|value|weight|age|score|size|date|year|k?g|[ckm]?m|eur|usd)$/iu
/** Words that start the details above an exported table. */
const detailsLabel = /\b(?:export|generat|creat|print|download|report|source|author)|\bby:?$/i
const otherLabel = /:$|^(?:account(?: n\w+)?|period|date|time|from|to|currency|company|user|owner|team|filter|rows)$/i
const placeholder = /^(?:|#?n\/?a|nan|null|none|unknown|tbd|[-–—?.]+)$/i
const year = /^(?:19|20)\d\d$/
const unitLabel = /^(?:|-|units?|[([].*[)\]])$/i

/** Whether the cell is a year, a month or a day. */
const isPeriod = (cell: string): boolean =>
  /^(?:19|20)\d\d(?:[-/]\d\d?){0,2}$|^(?:\d\d?[./-]){1,2}(?:19|20)\d\d$|^\d\d?\/\d\d?\/\d\d$/.test(cell)
const commonNames = ({ cells }: Row): number => cells.filter((cell) => commonName.test(cell)).length
const hasCommonName = (row: Row): boolean => commonNames(row) > 0
const hasLabel = ({ cells: [cell = ''] }: Row): boolean =>
  !/\d/.test(cell) && [detailsLabel, otherLabel, commonName].some((label) => label.test(cell))

/** Returns the cells that are text, while the rest of their column has only values. */
const textAboveValues = ({ cells }: Row, below: readonly Row[]): string[] =>
  cells.filter(
    (cell, at) =>
      cell !== '' &&
      !isValue(cell) &&
      below.every(({ cells }) => isValue(cells[at] ?? '') || placeholder.test(cells[at] ?? '')) &&
      below.some(({ cells }) => isValue(cells[at] ?? ''))
  )

/** Whether an empty row precedes this row. That means nothing in a double-spaced file. */
const isSetOff = (row: Row, below: readonly Row[]): boolean =>
  row.followsGap && (below.length === 0 || below.some(({ followsGap }) => !followsGap))

/** Finds a cell such as `12%` or `A-17` that is written like the cells below it. */
function cellLikeData(row: Row, below: readonly Row[]): string | undefined {
  const [patterns, isNamed] = [row.cells.map(patternOf), hasSignsOfNames(row, below)]
  return row.cells.find((cell, at) => {
    if (!patterns[at]!.includes('0') || isValue(cell)) return false
    const column = below.map(({ cells }) => cells[at] ?? '').filter((other) => !placeholder.test(other))
    if (column.length === 0) return !isNamed && /^(?:\$ ?0|0 ?[$%]|0-A-0)$/.test(shapeOf(cell))
    // Names such as `Q1,Q2` resemble many codes, so they count only if the column has the same letters.
    const isNumbered = /^\p{L}+[ _]?\d$/u.test(cell) && patterns.filter((other) => other === patterns[at]).length > 1
    const formOf = isNamed || isNumbered ? patternOf : shapeOf
    return 2 * column.filter((other) => formOf(other) === formOf(cell)).length >= column.length
  })
}

const hasSignsOfNames = (row: Row, below: readonly Row[]): boolean =>
  hasCommonName(row) || textAboveValues(row, below).some((cell) => !placeholder.test(cell))

/** Whether the row can be a header: it has no values, or they are a series, as in `product,2024,2025`. */
function hasNames(row: Row, below: readonly Row[]): boolean {
  if (cellLikeData(row, below) !== undefined) return false
  const values = row.cells.filter(isValue)
  if (values.length === 0) return true
  const steps = values.slice(1).map((value, at) => Math.sign(Number(value) - Number(values[at])))
  const isSeries = values.every((value) => /^\d+$/.test(value))
    ? steps.every((step) => step !== 0 && step === steps[0])
    : values.every(isPeriod) && new Set(values).size === values.length
  if (!isSeries) return false
  const hasEmptyCorner = row.cells[0] === '' && below.length > 0 && below.every(({ cells }) => cells[0] !== '')
  if (hasCommonName(row) || hasEmptyCorner) return values.length > 1 || year.test(values[0]!)
  const figures = below.flatMap(({ cells }) =>
    cells.filter((cell, at) => isValue(cell) && isValue(row.cells[at] ?? ''))
  )
  return values.length > 1 && values.every(isPeriod) && !figures.every(isPeriod)
}

const twoHeaders = ({ line }: Row, other: Row, note = ''): UnreadableText =>
  new UnreadableText({
    reason: 'two-headers',
    line,
    otherLine: other.line,
    message: `the header could be line ${line}${note} or line ${other.line}`
  })

/**
 * Finds the header among the first rows, and throws unless it is beyond doubt, because records with the wrong field
 * names cannot be taken back. `isField` recognizes the names that a schema expects.
 */
export function headerOf(rows: readonly Row[], isField: (name: string) => boolean): Row {
  const hasFields = (row: Row): boolean => row.cells.filter(isField).length > Math.max(1, filledCount(row) / 2)
  const byFields = rows.find((row) => hasFields(row) && !isComment(row)) ?? rows.find(hasFields)
  // A line that is too long has no text, and a stray quote can swallow several lines. Either could hide the header.
  const hidden = rows.find(
    ({ line, next, problem }) => problem?.reason === 'long-line' || (problem && next.line > line)
  )
  const header = belowNoTable(rows, byFields ?? commentedHeader(rows, belowTitles(rows)))
  if (hidden !== undefined && hidden.line < header.line) return hidden
  if (header === byFields || header.problem !== undefined) return header
  const below = rows.filter(({ line, problem }) => line > header.line && problem === undefined)
  checkUnits(header, below)
  if (!header.cells.some(isField) && commonNames(header) < 2) {
    const signs = below.map((row) => signsOfHeader(row, header, below))
    if (Math.max(...signs) > 1) throw twoHeaders(header, below[signs.indexOf(Math.max(...signs))]!)
  }
  const isOdd = (cell: string): boolean => /:$|^```/.test(cell) || (isValue(cell) && !hasNames(header, below))
  const odd = cellLikeData(header, below) ?? header.cells.find(isOdd)
  if (odd === undefined) return header
  const message = `line ${header.line} does not look like a header, because it contains ${JSON.stringify(odd)}`
  throw new UnreadableText({ reason: 'no-header', message })
}

/** Returns the header, but throws if the rows above it may be a table, whose records would be lost. */
export function belowNoTable(rows: readonly Row[], header: Row): Row {
  const above = rows.filter((row) => row.line < header.line && !isComment(row))
  const wide = above.filter((row) => filledCount(row) > 1)
  const list = above.filter((row) => filledCount(row) === 1 && /^[^\s:]+(?: [^\s:]+)?$/.test(row.cells[0]!))
  const isList = list.length > (list[0] && hasCommonName(list[0]) ? 1 : 3) && !list.slice(1).some(hasLabel)
  const isTable = wide.length > 0 && !areDetails(wide, hasSignsOfNames(header, rows.slice(rows.indexOf(header) + 1)))
  if (!isTable && !isList) return header
  throw twoHeaders((isTable ? wide : list)[0]!, header, ', which seems to start another table,')
}

/** Unlike the rows of a table, export details have typical labels, or are a few pairs with values of different kinds. */
function areDetails(rows: readonly Row[], isAboveNames: boolean): boolean {
  const [first, rest, hasNumber] = [rows[0]!, rows.slice(1), /\d/.test(rows[0]!.cells[1]!)]
  if (2 * groupBy(rest.filter(hasLabel), ({ cells }) => cells[0]).size >= rest.length) return commonNames(first) < 2
  if (rows.length > 10 || rows.some((row) => widthOf(row) > 2 || isValue(row.cells[0]!))) return false
  if (!hasNumber && (hasCommonName(first) || !isAboveNames)) return false
  const values = (hasNumber ? rows : rest).map(({ cells }) => cells[1]!).filter((cell) => !placeholder.test(cell))
  const kinds = groupBy(values, (cell) => (/\d/.test(cell) ? shapeOf(cell) : 'text'))
  return kinds.size > 1 && [...kinds.values()].every(({ length }) => 3 * length <= 2 * values.length)
}

/** Skips comments, details and titles of one cell. */
function belowTitles(all: readonly Row[]): Row {
  const rows = all.filter((row) => !isComment(row))
  const tableWidth = Math.max(...rows.map(widthOf))
  // A single name that follows an unnamed index column is not a title.
  const start = rows.findIndex((row) => filledCount(row) > 1 || (tableWidth > 1 && widthOf(row) === tableWidth))
  if (start < 0) return all[0]!
  const belowDetails = rows.find(
    (row, at) => at > start && followsDetails(row, rows.slice(start, at), rows.slice(at + 1))
  )
  const [top, header, below] = [rows[0]!, rows[start]!, rows.slice(start + 1)]
  if (belowDetails !== undefined || start === 0) return belowDetails ?? header
  // Without further evidence, this could be one column of text that contains the separator.
  const isTable = isLoneHeader(header, below) || below.some(({ cells }) => cells.length > 1)
  const isApart = header.followsGap || top.cells.length > 1 || tableWidth > 2
  if (isTable && (isApart || hasCommonName(header) || textAboveValues(header, below).length > 0)) return header
  const message = `the header could be line ${top.line} (a single column) or line ${header.line}`
  throw new UnreadableText({ reason: 'single-column', message })
}

/** Whether the row is the header of an export that has no data. */
const isLoneHeader = (row: Row, below: readonly Row[]): boolean =>
  below.length === 0 && (hasCommonName(row) || (row.followsGap && filledCount(row) > 2))

/** Whether the rows above are export details: an empty row follows them, and they do not have the table's width. */
function followsDetails(row: Row, above: readonly Row[], below: readonly Row[]): boolean {
  if (!row.followsGap || filledCount(row) < 2 || !hasNames(row, below)) return false
  const [width, aboveWidth] = [widthOf(row), Math.max(...above.map(widthOf))]
  if (width > aboveWidth) return isLoneHeader(row, below) || below.some(({ cells }) => cells.length > aboveWidth)
  // A wider line could also be the header of short rows.
  const isOneTitle = above.filter((other) => filledCount(other) > 1).length === 1 && !hasCommonName(above[0]!)
  return isOneTitle && width < aboveWidth && width === Math.max(...below.map(widthOf)) && isSetOff(row, below)
}

/** A header can begin like a comment, as `# of items,price` and NumPy's `# x,y` do. */
function commentedHeader(rows: readonly Row[], first: Row): Row {
  const below = rows.filter(({ line }) => line > first.line)
  if (isComment(first)) {
    const isAboveData = first.cells.length > 1 || below.slice(0, 1).every(({ cells }) => isValue(cells[0]!))
    if (isAboveData && !first.text.includes(': ')) return first
    throw new UnreadableText({ reason: 'header', message: `line ${first.line} looks like a comment` })
  }
  const [comment, other] = rows
    .filter((row) => row.line < first.line && isComment(row) && row.cells.length === first.cells.length)
    .filter((row) => !isProse(row, first) && !row.cells.some(isValue))
  if (comment === undefined || other !== undefined) return first
  if (!hasNames(first, below)) return comment
  const isRepeated = repeatsNames([comment.cells[0]!.slice(2), ...comment.cells.slice(1)], first)
  if (isRepeated || first.cells.some(isValue) || hasSignsOfNames(first, below)) return first
  throw twoHeaders(comment, first, ', which begins like a comment,')
}

/** Whether the row is punctuated like a sentence, unlike a row of the table. */
const isProse = ({ text }: Row, tableRow: Row): boolean =>
  [/: /, /[,;] /].some((mark) => mark.test(text) && !mark.test(tableRow.text))

/** Counts the signs that `row` is the real header. Most of them also occur in ordinary data, so it takes two. */
function signsOfHeader(row: Row, header: Row, rows: readonly Row[]): number {
  const below = rows.slice(rows.indexOf(row) + 1)
  const [isNext, isApart] = [row === rows[0], isSetOff(row, below)]
  const hasName = commonNames(row) > commonNames(header)
  const hasTable = below.some(({ cells }) => cells.length <= row.cells.length)
  if (!(hasName || ((isNext || isApart) && hasTable)) || !hasNames(row, below)) return 0
  const names = textAboveValues(row, below).filter((cell) => !placeholder.test(cell))
  const isBelowDetails = (detailsLabel.test(header.cells[0]!) && !hasCommonName(header)) || !hasNames(header, rows)
  const anywhere = [isApart, hasName, isBelowDetails, names.length > 0].filter(Boolean).length
  if (!isNext) return anywhere
  // Merged cells above the names leave holes in the upper row.
  const firstName = header.cells.findIndex((cell) => cell !== '')
  const fillsHole = row.cells.some((cell, at) => at > firstName && cell !== '' && header.cells[at] === '')
  if (fillsHole || /^(?:exported|generated) /i.test(header.cells[0]!)) return anywhere + 2
  const fitsNoRow = rows.every(({ cells }) => cells.length !== header.cells.length)
  const namesMeasures = names.length > 1 || (names.length === 1 && measure.test(names[0]!))
  return anywhere + [isApart, namesMeasures, fitsNoRow, isProse(header, row)].filter(Boolean).length
}

function checkUnits(header: Row, [first, ...below]: readonly Row[]): void {
  const texts = first === undefined ? [] : textAboveValues(first, below)
  const isUnit = (cell: string, at: number): boolean => unitLabel.test(cell) || (at > 0 && texts.includes(cell))
  if (texts.length === 0 || !first!.cells.every(isUnit)) return
  const message = `line ${first!.line} looks like a row of units`
  throw new UnreadableText({ reason: 'not-data', headerLine: header.line, message })
}
