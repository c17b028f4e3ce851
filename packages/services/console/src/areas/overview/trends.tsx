import type { OverviewResponse, TrendName } from '@gregor/console-api/responses'
import { Section } from '../../ui/index.ts'
import { measures, type Measure } from './measures.ts'

type Values = readonly (number | null)[]

const SAMPLES_PER_MINUTE = 6
const [width, height] = [240, 44]

export function Trends({ trends }: { readonly trends: NonNullable<OverviewResponse['trends']> }) {
  const minutes = Math.ceil(trends.bytesIn.length / SAMPLES_PER_MINUTE)
  const span = minutes >= 60 ? 'hour' : minutes > 1 ? `${minutes} minutes` : 'minute'
  return (
    <Section title={`Last ${span}`} actions={<a href="#/charts">All charts</a>}>
      <dl class="trends">
        {Object.entries(trends).map(([name, values]) => (
          <Trend key={name} measure={measures[name as TrendName]} values={values} />
        ))}
      </dl>
    </Section>
  )
}

function Trend({ measure, values }: { readonly measure: Measure; readonly values: Values }) {
  const latest = values.at(-1) ?? null
  const peak = Math.max(0, ...values.map((value) => value ?? 0))
  return (
    <div class="card info">
      <dt>{measure.title}</dt>
      <dd>
        {latest === null ? <span class="muted">No data</span> : <strong>{measure.text(latest)}</strong>}
        <svg
          viewBox={`0 0 ${width} ${height}`}
          preserveAspectRatio="none"
          role="img"
          aria-label={`At most ${measure.text(peak)}`}
        >
          {runsOf(values, Math.max(peak, measure.least)).map((points) => (
            <>
              <path class="trend-area" d={`M${points.join('L')}V${height}H${points[0]![0]}z`} />
              <path class="trend-line" d={`M${points.join('L')}h0`} />
            </>
          ))}
        </svg>
      </dd>
    </div>
  )
}

function runsOf(values: Values, top: number): [x: number, y: number][][] {
  const runs: [number, number][][] = [[]]
  for (const [index, value] of values.entries()) {
    if (value === null) runs.push([])
    else runs.at(-1)!.push([(index / Math.max(1, values.length - 1)) * width, height * (1 - value / top)])
  }
  return runs.filter((points) => points.length > 0)
}
