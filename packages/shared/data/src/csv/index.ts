// Reads CSV as spreadsheets and people write it, for `gregor produce` and for the file source connector.
export { asJson, asValue, type Notation, rowReader } from './cells.ts'
export { type Column, columnNamed, fieldNamed, keyColumn, titlesOf, valueColumns } from './columns.ts'
export type { Layout } from './layout.ts'
export { type CsvOptions, readCsv } from './reader.ts'
export type { Row } from './rows.ts'
