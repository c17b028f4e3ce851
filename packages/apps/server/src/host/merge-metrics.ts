export interface ProcessMetrics {
  readonly node: number
  readonly text: string
}

/** Matches the metric name at the start of a line, plus the opening brace of its labels. Skips HELP and TYPE lines. */
const seriesHead = /^([a-zA-Z_:][\w:]*)(\{?)/gm
const familyHead = /^# HELP (\S+) .*\n# TYPE .*\n/gm

/** Each metric family appears once in the result, and a `node` label identifies the source of each series. */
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
