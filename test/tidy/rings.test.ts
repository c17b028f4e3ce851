import { describe, expect, test } from '@jest/globals'
import { sourceFiles } from '../support/sources.ts'

/** Only adapters in an `io` directory may use these APIs. Each entry also says what other code should use instead. */
const banned: readonly { readonly pattern: RegExp; readonly instead: string }[] = [
  { pattern: /\bDate\.now\(|\bnew Date\(\)/, instead: 'the Clock port' },
  { pattern: /\bperformance\.now\(/, instead: 'the Clock port' },
  { pattern: /\bMath\.random\(|\brandomUUID\(|\brandomBytes\(/, instead: 'the Random port' },
  { pattern: /\bset(?:Timeout|Interval|Immediate)\(/, instead: 'the Scheduler port' },
  { pattern: /\bprocess\.nextTick\(/, instead: 'the Scheduler port' },
  { pattern: /'node:(?:fs|net|tls|http|https|http2|child_process|dgram|dns|timers|worker_threads)/, instead: 'a port' },
  { pattern: /(?:from |import\()'(?:@grpc\/grpc-js|level|prom-client|pino|pino-pretty)'/, instead: 'a port' }
]

/** The entry points, which wire up the adapters. */
const outermost = [
  /^packages\/apps\/server\/src\/dev\/command\.ts$/,
  /^packages\/apps\/server\/src\/server-command\.ts$/
]

const inner = sourceFiles().filter(
  ({ path }) =>
    !path.includes('/io/') && !path.includes('/generator/') && !outermost.some((pattern) => pattern.test(path))
)

describe('the three rings', () => {
  test.each(banned)('code outside io/ uses $instead, not $pattern', ({ pattern }) => {
    const users = inner.filter(({ text }) => pattern.test(withoutComments(text)))
    expect(users.map(({ path }) => path)).toEqual([])
  })

  test('the source has no TODO markers', () => {
    const marked = sourceFiles().filter(({ text }) => /\b(?:TODO|FIXME|XXX|HACK)\b/.test(text))
    expect(marked.map(({ path }) => path)).toEqual([])
  })
})

function withoutComments(text: string): string {
  return text.replaceAll(/\/\*[\s\S]*?\*\//g, '').replaceAll(/(^|\s)\/\/.*$/gm, '$1')
}
