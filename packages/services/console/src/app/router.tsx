import { signal, useSignalEffect, type Signal } from '@preact/signals'
import type { ComponentChildren } from 'preact'
import { useErrorBoundary, useRef } from 'preact/hooks'
import { asApiError, Button, currentPath, Empty, isConnected, Loading, Page, Text, type Pages } from '../ui/index.ts'
import { areaOf, type Area } from './areas.ts'
import { matchPath } from './paths.ts'

const loaded = new Map<Area, Signal<Pages | 'loading' | 'failed'>>()

function pagesOf(area: Area): Pages | 'loading' | 'failed' {
  const state = loaded.get(area) ?? signal<Pages | 'loading' | 'failed'>('loading')
  if (!loaded.has(area)) {
    loaded.set(area, state)
    area.load().then(
      ({ pages }) => (state.value = pages),
      () => (state.value = 'failed')
    )
  }
  return state.value
}

/** Renders the page for the current URL. A path change remounts the page, but a query change does not. */
export function Router() {
  const path = currentPath.value
  const area = areaOf(path)
  const pages = area === undefined ? {} : pagesOf(area)
  if (pages === 'loading') return <Loading />
  if (pages === 'failed') return <NotLoaded />
  for (const [pattern, Shown] of Object.entries(pages)) {
    const params = matchPath(pattern, path)
    if (params === undefined) continue
    return (
      <Boundary key={path}>
        <Shown params={params as never} />
      </Boundary>
    )
  }
  return (
    <Page title="No such page">
      <Empty title="The console has no page at this address">
        <a href="#/">Go to the overview</a>
      </Empty>
    </Page>
  )
}

/** Browsers do not retry a module that failed to load, so the user has to reload the page. */
function NotLoaded() {
  const wasLost = useRef(false)
  useSignalEffect(() => {
    if (!isConnected.value) wasLost.current = true
    else if (wasLost.current) location.reload()
  })
  return <Broken reason="The broker was unreachable, or it now runs a different version." />
}

/** Keeps the navigation working if a page throws. */
function Boundary({ children }: { readonly children: ComponentChildren }) {
  const [error] = useErrorBoundary((thrown) => reportError(thrown))
  return error === undefined ? <>{children}</> : <Broken reason={asApiError(error).message} />
}

function Broken({ reason }: { readonly reason: string }) {
  return (
    <Page title="This page cannot be shown">
      <Empty title="Reload to try again">
        <Text value={reason} />
        <Button onClick={() => location.reload()}>Reload</Button>
      </Empty>
    </Page>
  )
}
