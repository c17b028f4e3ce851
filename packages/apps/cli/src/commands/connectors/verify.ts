import type { Session } from '@gregor/admin'
import type { RowDifference, TableVerification, Verification } from '@gregor/admin/connect'
import { groupBy } from '@gregor/base'
import { listText, plural, printable } from '@gregor/base/format'
import { bullets, table } from '../../format/table.ts'
import type { Report } from '../../report.ts'
import { type ClientOptions, ConnectClient, connectorPath } from './connect-client.ts'

interface VerifyOptions extends ClientOptions {
  readonly repair?: boolean
}

/** The comparison scans every table, so only the broker limits its time. */
const TIMEOUT_SECONDS = 24 * 3600

export async function verify(session: Session, name: string, { repair, ...options }: VerifyOptions): Promise<Report> {
  const compare = () =>
    new ConnectClient(session, { timeout: TIMEOUT_SECONDS }).call<Verification>('POST', `${connectorPath(name)}/verify`)
  const first = await compare()
  const wrong = first.tables.filter(({ verdict }) => verdict === 'different')
  if (!repair || wrong.length === 0) return reportOf(first, [], repair === true)
  for (const one of wrong) session.remark(printable(`${one.table}: ${differencesText(one)}; reading the table again`))
  for (const [source, own] of groupBy(wrong, (one) => one.source)) {
    const tables = [...new Set(own.map((one) => one.table))]
    await new ConnectClient(session, options).call('POST', `${connectorPath(source)}/snapshot`, { tables })
  }
  // A comparison waits for the reads before it reports a difference.
  return reportOf(await compare(), wrong, true)
}

function reportOf(verification: Verification, attempted: readonly TableVerification[], isRepairing: boolean): Report {
  const { name, isEqual, tables } = verification
  const repaired = tables.filter(
    (one) => one.verdict === 'equal' && attempted.some(({ sink, table }) => sink === one.sink && table === one.table)
  )
  const rows = tables.map((one) => {
    const verdict = repaired.includes(one) ? 'repaired' : one.verdict
    return [one.table, one.sink, one.target, one.sourceRows, one.targetRows, verdict]
  })
  const lines = [table(['table', 'sink', 'copy', 'rows', 'rows in copy', 'result'], rows), ...tables.flatMap(detailsOf)]
  if (tables.some(({ verdict }) => verdict === 'different'))
    lines.push(
      printable(
        isRepairing
          ? 'Reading these tables again did not make them equal. Check for triggers or other writers in the target, and that the sink has delete.enabled=true.'
          : `To read these tables again, run \`gregor connectors verify ${name} --repair\`.`
      )
    )
  const json = { ...verification, repaired: repaired.map(({ sink, table }) => ({ sink, table })) }
  return { json, text: lines.join('\n'), healthy: isEqual }
}

function detailsOf(one: TableVerification): string[] {
  const { verdict, reason, busy, skippedColumns, examples } = one
  const notes = [
    verdict === 'unknown' && 'It was not compared.',
    (verdict === 'different' || verdict === 'behind') && `${differencesText(one)}.`,
    reason,
    busy > 0 && `${plural(busy, 'row')} changed too often to be compared.`,
    skippedColumns.length > 0 && `Columns that the connectors leave out or mask: ${listText(skippedColumns)}.`
  ].filter(Boolean)
  if (notes.length === 0) return []
  return [printable(`${one.table} in ${one.sink}: ${notes.join(' ')}`), ...bullets(examples.map(exampleText))]
}

function differencesText({ missing, extra, changed, isPartial }: TableVerification): string {
  const counts = Object.entries({ missing, extra, changed }).filter(([, count]) => count > 0)
  const parts = counts.map(([kind, count]) => plural(count, `${kind} row`))
  return `${isPartial ? 'at least ' : ''}${parts.join(', ') || 'one checksum differs'}`
}

function exampleText({ kind, key, columns }: RowDifference): string {
  const values = Object.entries(key).map(([column, value]) => `${column}=${value ?? 'NULL'}`)
  return printable(`${kind}: ${values.join(', ')}${columns.length > 0 ? ` (${listText(columns)})` : ''}`)
}
