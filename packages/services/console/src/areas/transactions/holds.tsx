import type { TransactionRow } from '@gregor/console-api/responses'
import { countText, path, plural, TextLink } from '../../ui/index.ts'

const SHOWN_MAX = 5

export const transactionName = ({ id, producerId }: TransactionRow): string =>
  id ?? `the transaction of producer ${producerId}`

export function Holds({ holds }: Pick<TransactionRow, 'holds'>) {
  if (holds.length === 0)
    return <span class="muted">The transaction has no records in any topic that you have permission to describe.</span>
  return (
    <>
      {holds.slice(0, SHOWN_MAX).map(({ topic, partition, offset, waiting }) => (
        <p key={`${topic}-${partition}`}>
          Consumers of <TextLink href={path`#/topics/${topic}/partitions`} value={`${topic}-${partition}`} /> wait at{' '}
          {countText(offset)}
          <span class="muted"> · {plural(waiting, 'record')} held back</span>
        </p>
      ))}
      {holds.length > SHOWN_MAX && <small>and {plural(holds.length - SHOWN_MAX, 'more partition')}</small>}
    </>
  )
}
