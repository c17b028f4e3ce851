import type { ChartName, ChartsResponse } from '@gregor/console-api/responses'
import { useSignal } from '@preact/signals'
import { Button, Empty, Loaded, Page, useResource, zoneText, type Pages } from '../../ui/index.ts'
import { measures } from '../overview/measures.ts'
import { Chart } from './chart.tsx'

export const pages: Pages = { '/charts': Charts }

function Charts() {
  const resource = useResource<ChartsResponse>('charts', { everyMs: 5000 })
  const paused = useSignal<ChartsResponse | undefined>(undefined)
  const pause = (
    <Button
      icon={paused.value ? 'play' : 'pause'}
      onClick={() => (paused.value = paused.value ? undefined : resource.data)}
    >
      {paused.value ? 'Resume' : 'Pause'}
    </Button>
  )
  return (
    <Page
      title="Charts"
      summary={`Metrics for each broker over the last hour. Times are in ${zoneText()}.`}
      actions={resource.data && pause}
    >
      <Loaded resource={resource}>{(response) => <ChartGrid response={paused.value ?? response} />}</Loaded>
    </Page>
  )
}

function ChartGrid({ response }: { readonly response: ChartsResponse }) {
  if (response.brokers.length === 0) {
    return <Empty title="No samples yet">A running broker takes a sample every 10 seconds.</Empty>
  }
  return (
    <div class="charts">
      {Object.keys(measures).map((name) => (
        <Chart key={name} name={name as ChartName} response={response} />
      ))}
    </div>
  )
}
