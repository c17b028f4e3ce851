import { invariant } from '@gregor/base'
import { HttpError } from '../http-error.ts'
import type { Route } from '../route.ts'

export interface Match {
  readonly route: Route
  readonly params: ReadonlyMap<string, string>
}

interface Segment {
  /** The kinds are listed in order of precedence. */
  readonly kind: 'fixed' | 'name' | 'rest'
  readonly text: string
}

interface Pattern {
  readonly route: Route
  readonly segments: readonly Segment[]
}

export class Router {
  readonly #patterns: readonly Pattern[]

  constructor(routes: readonly Route[]) {
    const shapes = routes.map(({ method, path }) => `${method} ${path.replaceAll(/\{[^}*]+/g, '{')}`)
    const twice = shapes.find((shape, index) => shapes.indexOf(shape) !== index)
    invariant(twice === undefined, 'two routes have the same path', { route: twice })
    this.#patterns = routes
      .map((route) => ({ route, segments: split(route.path).map(segmentOf) }))
      .sort((left, right) => Number(rank(left) > rank(right)) - Number(rank(left) < rank(right)))
  }

  /** Fails with 404 or 405 if no route matches. */
  find(method: string, path: string): Match {
    const parts = split(path)
    const decoded = parts.map(decode)
    const fitting = this.#patterns.filter(({ segments }) => fits(segments, decoded))
    const found = fitting.find(
      ({ route }) => route.method === (method === 'HEAD' && route.consumes !== true ? 'GET' : method)
    )
    if (found === undefined) throw fitting.length === 0 ? unknownPath(path) : wrongMethod(method, fitting)
    const params = new Map<string, string>()
    for (const [index, { kind, text }] of found.segments.entries()) {
      if (kind !== 'fixed') params.set(text, kind === 'rest' ? parts.slice(index).join('/') : decoded[index]!)
    }
    return { route: found.route, params }
  }
}

export function unknownPath(path: string): HttpError {
  const others =
    'Use /console/ for the console, /admin/v1 for the admin API, /v1/topics/NAME for records or /subjects for schemas. The admin port also serves /metrics.'
  return new HttpError(404, `There is nothing at ${path}. ${others}`)
}

function wrongMethod(method: string, fitting: readonly Pattern[]): HttpError {
  const allow = [...new Set(fitting.map(({ route }) => route.method))].join(', ')
  return new HttpError(405, `This path supports ${allow}, but not ${method}.`, { headers: { allow } })
}

/** When clients join a base URL and a path, they often leave an extra slash at the start or end of the path. */
function split(path: string): string[] {
  return path.replace(/^\/+/, '').replace(/\/$/, '').split('/')
}

function segmentOf(text: string): Segment {
  if (!text.startsWith('{')) return { kind: 'fixed', text }
  return text.endsWith('*}') ? { kind: 'rest', text: text.slice(1, -2) } : { kind: 'name', text: text.slice(1, -1) }
}

const rank = ({ segments }: Pattern): string => segments.map(({ kind }) => kind).join()

function fits(segments: readonly Segment[], parts: readonly string[]): boolean {
  const isOpen = segments.at(-1)!.kind === 'rest'
  if (isOpen ? parts.length < segments.length : parts.length !== segments.length) return false
  return segments.every(({ kind, text }, index) => (kind === 'fixed' ? parts[index] === text : parts[index] !== ''))
}

function decode(part: string): string {
  try {
    return decodeURIComponent(part)
  } catch (cause) {
    throw new HttpError(400, `${part} in the path is not percent-encoded UTF-8. Write % itself as %25.`, { cause })
  }
}
