import { rounded } from '../measured.mjs'
import { median } from '../moved.mjs'

/** Collects the results of both systems over all rounds. */
export class Table {
  #rows = new Map()

  add(system, figures) {
    for (const [name, value] of Object.entries(figures)) {
      if (!this.#rows.has(name)) this.#rows.set(name, { kafka: [], gregor: [] })
      this.#rows.get(name)[system].push(value)
    }
  }

  /**
   * Returns a Markdown table. It shows each system's median, as well as the median and range of the per-round ratios.
   */
  text() {
    const lines = Array.from(this.#rows, ([name, { kafka, gregor }]) => {
      const ratios = gregor.map((value, round) => value / kafka[round])
      const medians = [kafka, gregor].map((values) => rounded(median(values)).toLocaleString('en'))
      const range = `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`
      return `| ${[name, ...medians, median(ratios).toFixed(2), range].join(' | ')} |`
    })
    return ['| | Apache Kafka | Gregor | Gregor ÷ Kafka | range |', '|---|--:|--:|--:|--:|', ...lines].join('\n')
  }
}
