import type { Column } from '../engine/database.ts'
import { quoteName } from '../engine/quote.ts'
import { metadataColumns } from '../tables/table.ts'
import { cellText } from './cells.ts'
import type { Reply } from './replies.ts'
import { type Token, tokensOf } from './tokens.ts'
import { functions, keywords, reservedWords, tableFunctions } from './vocabulary.ts'

export interface Choice {
  /** The text to insert, with quotes if the name needs them. */
  readonly text: string
  /** A column's type, or `topic`, `function` or `keyword`. */
  readonly detail: string
}

export interface Completion {
  /** A choice replaces the text from `start` to `end`. */
  readonly start: number
  readonly end: number
  readonly choices: readonly Choice[]
}

interface Catalog {
  readonly topics: () => Promise<readonly string[]>
  readonly run: (statement: string) => AsyncIterable<readonly Reply[]>
}

/** Returns a name as it is written in SQL. */
export const sqlName = (name: string): string =>
  /^[a-z_]\w*$/i.test(name) && !reservedWords.has(name.toLowerCase()) ? name : quoteName(name)

/** Suggests topics, columns, functions and keywords. It remembers the names until `forget` is called. */
export class Completer {
  readonly #catalog: Catalog
  readonly #columns = new Map<string, Promise<readonly Column[]>>()
  #topics: Promise<readonly string[]> | undefined

  constructor(catalog: Catalog) {
    this.#catalog = catalog
  }

  forget(): void {
    this.#topics = undefined
    this.#columns.clear()
  }

  /** Never rejects. Names that cannot be read are left out. */
  async complete(script: string, cursor: number): Promise<Completion> {
    const all = statementAt(tokensOf(script), cursor)
    const touched = all.find(({ start, text }) => start < cursor && cursor <= start + text.length)
    const typed = touched?.kind === 'symbol' ? undefined : touched
    const start = typed?.start ?? cursor
    if (typed?.kind === 'string' || typed?.kind === 'comment') return { start, end: cursor, choices: [] }
    const end = typed === undefined || typed.isOpen ? cursor : start + typed.text.length
    const prefix = bare(script.slice(start, cursor)).toLowerCase()
    const others = all.filter((token) => token !== typed && token.kind !== 'comment')
    const candidates = await this.#candidates(others, start)
    const matching = candidates.filter(
      ({ text, detail }) =>
        bare(text).toLowerCase().startsWith(prefix) &&
        (typed?.kind !== 'name' || (detail !== 'keyword' && detail !== 'function'))
    )
    const choices = matching.map((choice) =>
      typed?.kind === 'name' ? { ...choice, text: quoteName(bare(choice.text)) } : choice
    )
    return { start, end, choices: [...new Map(choices.map((choice) => [choice.text, choice])).values()] }
  }

  async #candidates(tokens: readonly Token[], start: number): Promise<Choice[]> {
    const topics = await (this.#topics ??= this.#catalog.topics().catch(() => []))
    const before = tokens.filter((token) => token.start < start)
    if (expectsTable(before))
      return [...topics.map((topic) => ({ text: sqlName(topic), detail: 'topic' })), ...calls(tableFunctions)]
    const named = new Set(
      tokens.filter((_, at) => expectsTable(tokens.slice(Math.max(0, at - 2), at))).map(({ text }) => bare(text))
    )
    const columns: Column[] = []
    // Describe the topics one by one, because a broker runs only a few queries at a time.
    for (const topic of topics) if (named.has(topic)) columns.push(...(await this.#columnsOf(topic)))
    if (tokens.some(({ text }) => /^(?:tumble|hop|session)$/i.test(text))) columns.push(...windowColumns)
    const names = [...columns, ...metadataColumns].map(({ name, type }) => ({ text: sqlName(name), detail: type }))
    if (before.at(-1)?.text === '.') return names
    return [...names, ...keywords.map((text) => ({ text, detail: 'keyword' })), ...calls(functions)]
  }

  #columnsOf(topic: string): Promise<readonly Column[]> {
    const columns = this.#columns.get(topic) ?? this.#describe(topic).catch(() => [])
    this.#columns.set(topic, columns)
    return columns
  }

  async #describe(topic: string): Promise<Column[]> {
    const columns: Column[] = []
    for await (const replies of this.#catalog.run(`DESCRIBE ${quoteName(topic)}`)) {
      for (const reply of replies)
        if ('row' in reply) columns.push({ name: cellText(reply.row[0]!)!, type: cellText(reply.row[1]!)! })
    }
    return columns
  }
}

const windowColumns = ['window_start', 'window_end'].map((name) => ({ name, type: 'TIMESTAMP' }))

const calls = (names: readonly string[]): Choice[] => names.map((name) => ({ text: `${name}(`, detail: 'function' }))

const bare = (name: string): string =>
  name.startsWith('"') ? name.replaceAll(/^"|"$/g, '').replaceAll('""', '"') : name

function statementAt(tokens: readonly Token[], cursor: number): Token[] {
  const first = tokens.findLastIndex(({ text, start }) => text === ';' && start < cursor) + 1
  const end = tokens.findIndex(({ text, start }) => text === ';' && start >= cursor)
  return tokens.slice(first, end < 0 ? undefined : end)
}

function expectsTable(before: readonly Token[]): boolean {
  const [last = '', secondLast = ''] = [before.at(-1)?.text.toLowerCase(), before.at(-2)?.text.toLowerCase()]
  return ['from', 'join', 'describe'].includes(last) || (last === '(' && tableFunctions.includes(secondLast))
}
