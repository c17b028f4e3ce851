import type { ComponentChildren } from 'preact'
import { useEffect } from 'preact/hooks'
import { currentPath } from '../io/location.ts'
import { visible } from './hidden-characters.ts'
import { Icon } from './icon.tsx'
import { Text } from './text.tsx'

/** For example, the page at `/topics/:topic` receives `PageProps<'topic'>`. */
export interface PageProps<Name extends string = never> {
  readonly params: Readonly<Record<Name, string>>
}

/** Maps paths to the pages of one console section. The first matching page is shown. */
export type Pages = Readonly<Record<string, (props: { params: never }) => ComponentChildren>>

interface Link {
  readonly label: string
  readonly href: string
}

interface Titled {
  readonly title: string
  readonly summary?: ComponentChildren
  readonly actions?: ComponentChildren
  readonly children?: ComponentChildren
}

export function Page(props: Titled & { readonly parent?: Link; readonly badges?: ComponentChildren }) {
  const { title, parent, badges, summary, actions, children } = props
  useEffect(() => {
    document.title = `${visible(title)} · Gregor`
  }, [title])
  return (
    <div class="page">
      <header class="heading">
        <div>
          {parent && (
            <a class="parent" href={parent.href}>
              <Text value={parent.label} />
              <Icon name="right" />
            </a>
          )}
          <div class="row">
            <h1>
              <Text value={title} />
            </h1>
            {badges}
          </div>
          {summary && <p class="muted">{summary}</p>}
        </div>
        {actions && <div class="actions">{actions}</div>}
      </header>
      {children}
    </div>
  )
}

export function Section({ title, summary, actions, children }: Titled) {
  return (
    <section class="section">
      <header class="heading">
        <div>
          <h2>
            <Text value={title} />
          </h2>
          {summary && <p class="muted">{summary}</p>}
        </div>
        {actions && <div class="actions">{actions}</div>}
      </header>
      {children}
    </section>
  )
}

/** The tab that matches the URL is highlighted, unless `current` selects a different tab. */
export function Tabs(props: { readonly label: string; readonly tabs: readonly (Link & { current?: boolean })[] }) {
  return (
    <nav class="tabs" aria-label={props.label}>
      {props.tabs.map(({ label, href, current = href.split('?')[0] === `#${currentPath.value}` }) => (
        <a key={label} href={href} aria-current={current ? 'page' : undefined}>
          {label}
        </a>
      ))}
    </nav>
  )
}

/** A row of labeled values. Undefined values are omitted. `list` puts each value on its own line. */
export function Facts(props: { readonly facts: Readonly<Record<string, ComponentChildren>>; readonly list?: boolean }) {
  return (
    <dl class={props.list === true ? 'fact-list' : 'facts'}>
      {Object.entries(props.facts)
        .filter(([, value]) => value !== undefined)
        .map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
    </dl>
  )
}

export function Empty({ title, children }: Pick<Titled, 'title' | 'children'>) {
  return (
    <div class="empty">
      <h2>
        <Text value={title} />
      </h2>
      {children}
    </div>
  )
}
