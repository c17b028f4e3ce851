import { createHash } from 'node:crypto'
import { extname } from 'node:path'
import { promisify } from 'node:util'
import { gunzip } from 'node:zlib'
import {
  type HttpResponse,
  content,
  forwardedOf,
  type HttpRequest,
  isProxied,
  json,
  type Route,
  unknownPath
} from '@gregor/http'
import { readConsoleFile } from './io/console-files.ts'

const types: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.svg': 'image/svg+xml'
}
const index = 'index.html'
const open = { method: 'GET', permission: 'none', access: 'guests' } as const

/** The location is relative, so that it works behind a proxy with a path prefix. */
const toConsole: HttpResponse = { status: 302, headers: { location: 'console/' }, body: '' }

const script = "location.replace(location.origin + location.pathname.replace(/\\/*$/, '/console/') + location.hash)"
const scriptHash = createHash('sha256').update(script).digest('base64')
const toConsoleByScript = content(
  types['.html']!,
  `<!doctype html><meta name="color-scheme" content="light dark"><title>Gregor</title><link rel="icon" href="data:,"><script>${script}</script><a href="console/">Open the console</a>`,
  {
    headers: {
      'content-security-policy': `default-src 'none'; img-src data:; script-src 'sha256-${scriptHash}'; frame-ancestors 'none'`
    }
  }
)

/**
 * A proxy forwards both /kafka and /kafka/ as /, but a relative redirect from /kafka would lead outside the prefix. If
 * the proxy does not report its prefix, only the browser knows the path, so the redirect is done by a script in the
 * browser.
 */
function fromRootToConsole({ headers }: HttpRequest): HttpResponse {
  const { prefix } = forwardedOf(headers)
  if (prefix !== '') return { ...toConsole, headers: { location: `${prefix}/console/` } }
  return isProxied(headers) ? toConsoleByScript : toConsole
}

export const pageRoutes: readonly Route[] = [
  {
    ...open,
    path: '/',
    doc: 'Redirects browsers to the console. Other clients get `{}`, as they would from a schema registry.',
    // Old Java clients also accept text/html, so that type does not identify a browser.
    handle: (request) =>
      request.headers['accept']?.includes('application/xhtml+xml') === true ? fromRootToConsole(request) : json({})
  },
  {
    ...open,
    path: '/console/',
    doc: 'The console.',
    handle: (request) => (/^[^?]*\/(?:\?|$)/.test(request.url) ? file(index, request) : toConsole)
  },
  {
    ...open,
    path: '/console/{file}',
    doc: "Returns the console's scripts and styles.",
    handle: (request) => file(request.param('file'), request)
  }
]

async function file(name: string, request: HttpRequest): Promise<HttpResponse> {
  const type = types[extname(name)]
  const compressed = await readConsoleFile(name)
  if (type === undefined || compressed === undefined) throw unknownPath(`/console/${name}`)
  // Files other than the index can be cached forever, because a file's name changes whenever its content does.
  const headers = {
    vary: 'accept-encoding',
    'cache-control': name === index ? 'no-cache' : 'max-age=31536000, immutable'
  }
  return /\bgzip\b(?!; *q=0(?![.\d]*[1-9]))/.test(request.headers['accept-encoding'] ?? '')
    ? content(type, compressed, { headers: { ...headers, 'content-encoding': 'gzip' } })
    : content(type, await promisify(gunzip)(compressed), { headers })
}
