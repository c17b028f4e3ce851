/** Also matches a leading apostrophe, so that the original text can always be restored by removing one apostrophe. */
const formulaStart = /^(?:[\t\r\n']|[\s\p{Cc}\p{Cf}]*[=+\-@＝＋－＠])/u
/** Excel shows longer integers in scientific notation, and drops the digits after the 15th. */
const shortInteger = /^(?:0|[1-9]\d{0,10})$/
const constant = /^\s*(?:true|false|wahr|falsch|vrai|faux|verdadero|falso|#[\w/]+[!?]?)\s*$/i
/** The words that can be part of a number, an amount, a date or a time. */
const numberWords =
  /(?:jan|feb|mar|mär|apr|ma[iy]|jun|jul|aug|sep|o[ck]t|nov|de[cz]|mon|tue|wed|thu|fri|sat|sun)\p{L}{0,6}|[ap]m?|usd|eur|chf|kr|[ertz年月日]/giu
const NUMBER_LENGTH_MAX = 400

/** Adds an apostrophe to text that a spreadsheet would run as a formula, or convert to a number, date or constant. */
export function spreadsheetText(text: string): string {
  return formulaStart.test(text) || constant.test(text) || isNumberLike(text) ? `'${text}` : text
}

function isNumberLike(text: string): boolean {
  if (shortInteger.test(text) || !/\p{Nd}/u.test(text)) return false
  return !/[\p{L}[{"]/u.test(text.slice(0, NUMBER_LENGTH_MAX).replaceAll(numberWords, ''))
}
