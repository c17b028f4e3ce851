import type { ComponentChildren } from 'preact'
import { Table } from '../../ui/index.ts'

/** The pages in docs/runbooks, by name. The build embeds them so that they can be opened without internet access. */
declare const RUNBOOKS: readonly [name: string, markdown: string][]

const runbooks = new Map(RUNBOOKS)

/** Renders the Markdown subset that runbooks use. A library would produce HTML, which the CSP rejects. */
export function Runbook({ name }: { readonly name: string }) {
  const text = runbooks.get(name)
  if (text === undefined) return <p>There is no such runbook.</p>
  return <div class="runbook">{text.split('\n\n').map(block)}</div>
}

function block(text: string): ComponentChildren {
  if (text.startsWith('## ')) return <h3>{text.slice(3)}</h3>
  if (text.startsWith('|')) return table(text)
  if (!text.startsWith('- ')) return <p>{inline(text)}</p>
  const items = text.slice(2).split('\n- ')
  return (
    <ul>
      {items.map((item) => (
        <li key={item}>{inline(item)}</li>
      ))}
    </ul>
  )
}

function table(text: string): ComponentChildren {
  const [titles = [], , ...rows] = text.split('\n').map((line) => line.split('|').slice(1, -1))
  const columns = titles.map((title, index) => ({ title, cell: (row: string[]) => inline(row[index] ?? '') }))
  return <Table label={titles.join()} columns={columns} rows={rows} rowKey={String} />
}

function inline(text: string): ComponentChildren {
  return text
    .split(/(`[^`]+`|\*+[^*`]+\*+|\[[^\]]+\]\([^)]+\))/)
    .map((part, index) => (index % 2 === 0 ? part : marked(part)))
}

function marked(part: string): ComponentChildren {
  if (part.startsWith('`')) return <code>{part.slice(1, -1)}</code>
  if (part.startsWith('*')) return <em>{part.replaceAll('*', '')}</em>
  const [words, target = ''] = part.slice(1, -1).split('](')
  const name = target.replace(/\.md.*/, '')
  return runbooks.has(name) ? <a href={`#/?runbook=${name}`}>{words}</a> : `${words} in ${target.replace('..', 'docs')}`
}
