import { isObject } from '@gregor/base'
import { printable } from '@gregor/base/format'
import { type Cell, table } from './table.ts'

/** Renders a field that contains a list of objects as a table. Renders all other fields as `name: value`. */
export const resultText = (result: unknown): string => linesOf(result, '').join('\n') || 'done'

function linesOf(value: unknown, path: string): string[] {
  if (value === undefined) return []
  if (isObject(value))
    return Object.entries(value).flatMap(([key, field]) => linesOf(field, path === '' ? key : `${path}.${key}`))
  if (!Array.isArray(value) || value.length === 0 || !value.every(isObject))
    return [printable(`${path}: ${cellOf(value) ?? '-'}`)]
  const columns = [...new Set(value.flatMap((row) => Object.keys(row)))]
  const rows = value.map((row) => columns.map((column) => cellOf(row[column])))
  const heads = columns.map((column) => column.replaceAll(/(?=[A-Z])/g, ' '))
  return [`${path}:`, table(heads, rows)]
}

function cellOf(value: unknown): Cell {
  if (value == null || typeof value === 'string' || typeof value === 'number') return value
  return Array.isArray(value) ? value.map(cellOf).join(',') || '-' : JSON.stringify(value)
}
