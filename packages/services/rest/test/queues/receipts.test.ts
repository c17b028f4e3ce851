import { expect, test } from '@jest/globals'
import { receiptLines, receiptsIn, receiptText } from '../../src/queues/receipts.ts'

const receipts = [
  { broker: 1, member: 'ab'.repeat(14), lock: 12 },
  { broker: 2 ** 31 - 1, member: 'ff'.repeat(14), lock: 2 ** 48 - 1 }
]
const [first = '', second = ''] = receipts.map(receiptText)
const line = (receipt: string) => JSON.stringify({ receipt, value: { receipt: 'of the job', text: '}{' } })

test.each([
  ['lines', `${first}\r\n${second}\n`],
  ['lines that curl has concatenated', first + second],
  ['complete records', `${line(first)}\n${line(second)}\n`],
  ['complete records that curl has concatenated', line(first) + line(second)],
  ['repetitions', `${first} ${second} ${first}`]
])('finds the receipts in %s', async (_, body) => {
  expect(await receiptsIn(Buffer.from(body))).toEqual(receipts)
})

test.each(['', first.slice(0, -1), `${first}A`, `"${first}"`, '{"id":"0:1"}', '{"receipt":1}', '{receipt}'])(
  'rejects %j',
  async (body) => {
    await expect(receiptsIn(Buffer.from(body))).rejects.toMatchObject({ status: 400 })
  }
)

test('limits the number of receipts', async () => {
  const many = Array.from({ length: 1001 }, (_, lock) => receiptText({ ...receipts[0]!, lock }))
  await expect(receiptsIn(Buffer.from(many.join('\n')))).rejects.toMatchObject({ status: 413 })
})

test.each([
  ['disk "full"\nü', 'disk "full"\nü'],
  [{ code: 7 }, '{"code":7}'],
  [null, 'from the URL'],
  ['x'.repeat(50_000), 'x'.repeat(8192)]
])(
  'reads the reason from a JSON line, and preserves it when the receipt is forwarded to another broker (%#)',
  async (reason, expected) => {
    const body = JSON.stringify({ receipt: first, reason }) + line(second)
    const read = await receiptsIn(Buffer.from(body), 'from the URL')
    expect(read.map((receipt) => receipt.reason)).toEqual([expected, 'from the URL'])
    expect(await receiptsIn(Buffer.from(receiptLines(read)))).toEqual(read)
  }
)
