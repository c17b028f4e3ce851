import type { ResultOf, Session } from '@gregor/admin'
import { verifyLink } from '@gregor/admin/links'
import { count, sizeText } from '@gregor/base/format'
import type { Report } from '../../report.ts'
import { type ChangeOptions, differenceText, labeledText, selection, topicsText } from './shared.ts'

type Result = ResultOf<typeof verifyLink>

export async function verify(
  session: Session,
  name: string,
  topics: string[],
  options: ChangeOptions & { readonly rate?: number }
): Promise<Report> {
  const input = { ...selection(name, topics, options), bytesPerSecond: options.rate }
  let json = await verifyLink.run(session, input)
  while (json.continuation !== null) {
    const { finishedPartitions, partitions, sourceBytes, continuation } = json
    session.remark(
      `Verifying: ${finishedPartitions} of ${count(partitions, 'partition')}, ${sizeText(sourceBytes)} read`
    )
    json = await verifyLink.run(session, { ...input, continuation })
  }
  const { compared, leftOut, partitions, sourceBytes } = json
  const summary = [
    `Link ${name}: ${topicsText(json)}, ${count(partitions, 'partition')}, ${sizeText(sourceBytes)} read from the source`,
    `compared: ${compared.join(', ') || 'nothing'}`,
    ...(leftOut.length > 0 ? [`not copied by this link: ${leftOut.join(', ')}`] : [])
  ]
  const findings = [
    ...json.obstacles.map((obstacle) => labeledText('obstacle', obstacle)),
    ...json.differences.map(differenceText),
    ...json.unchecked.map((unchecked) => labeledText('not checked', unchecked))
  ]
  const parts = [summary, findings, [verdict(json)]].filter((lines) => lines.length > 0)
  return { json, text: parts.map((lines) => lines.join('\n')).join('\n\n'), healthy: json.ready }
}

function verdict({ ready, obstacles, differences, unchecked }: Result): string {
  if (ready) return 'Ready to change sides: nothing differs. Stop the producers at the source before you promote.'
  const reasons = [
    obstacles.length > 0 && count(obstacles.length, 'obstacle'),
    differences.length > 0 && count(differences.length, 'difference'),
    unchecked.length > 0 && 'not everything was checked'
  ]
  return `Not ready to change sides: ${reasons.filter((reason) => reason !== false).join(', ')}.`
}
