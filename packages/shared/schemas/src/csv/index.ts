// Reads CSV as spreadsheets and people write it, for `gregor produce` and for the file source connector.
export { cellJson, cellProblem, isNumberType } from './cells.ts'
export { type Column, type ColumnOptions, type Columns, columnsOf, fieldNamed } from './columns.ts'
export { type Layout, layoutOf, type LayoutOptions, SAMPLE_ROWS } from './layout.ts'
export { type DecimalMark, NumberReader, withDecimalPoint } from './numbers.ts'
export { CsvProblem, type OptionNames } from './problem.ts'
export { RowChecker } from './row-checker.ts'
export { filledCount, parseRows, quoteProblem, type Row, type RowText, splitRows } from './rows.ts'
