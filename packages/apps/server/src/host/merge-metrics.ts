/** The metrics of one process, in Prometheus' text format. */
export interface ProcessMetrics {
  readonly node: number
  readonly text: string
}

/** A name at the beginning of a line, and the bracket of its labels. Lines of HELP and TYPE begin otherwise. */
const seriesHead = /^([a-zA-Z_:][\w:]*)(\{?)/gm
const familyHead = /^# HELP (\S+) .*\n# TYPE .*\n/gm

/** One text with the metrics of several processes: each family stands once, and the label `node` says whose a series is. */
export function mergeMetrics(processes: readonly ProcessMetrics[]): string {
  const families = new Map<string, string>()
  for (const { node, text } of processes) {
    const heads = [...text.matchAll(familyHead)]
    for (const [index, { 0: head, 1: name = '', index: start }] of heads.entries()) {
      const series = text
        .slice(start + head.length, heads[index + 1]?.index)
        .trim()
        .replaceAll(seriesHead, (_, metric: string, bracket: string) =>
          bracket === '' ? `${metric}{node="${node}"}` : `${metric}{node="${node}",`
        )
      const before = families.get(name) ?? head
      families.set(name, series === '' ? before : `${before}${series}\n`)
    }
  }
  return [...families.values()].join('')
}
