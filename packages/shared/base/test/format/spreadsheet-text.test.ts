import { expect, test } from '@jest/globals'
import { spreadsheetText } from '../../src/format/spreadsheet-text.ts'

const formulas = ['=1+1', '+49 30 1', '-2+3', '@SUM(A1)', ' =1', '\t=1', "'quoted"]
const numbers = ['007', '9007199254740993', '1.10', '1e5', '1,000', '50%', '$5', '(5)', ' 42', 'TRUE', '#N/A']
const dates = ['2026-03-01', '2026-03-01T12:00:00Z', '1/2', '1-2', 'MARCH1', 'Sept 2', '12:30 PM']

test.each([...formulas, ...numbers, ...dates])('marks %j as text', (text) => {
  expect(spreadsheetText(text)).toBe(`'${text}`)
})

test.each(['', '0', '42', 'Müller', 'order-7', '{"a":1}', '[1,2]', 'a=b'])('leaves %j unchanged', (text) => {
  expect(spreadsheetText(text)).toBe(text)
})
