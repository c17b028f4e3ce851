import { err, ok, type Result } from '@gregor/base'

/** A JAAS config entry: a login module with its options, as in `sasl.jaas.config`. */
export interface JaasModule {
  /** The name of a Java class. */
  readonly loginModule: string
  readonly options: ReadonlyMap<string, string>
}

const example = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="alice" password="…";'

interface Token {
  readonly type: 'text' | 'sign'
  readonly text: string
}

/** Skips whitespace and Java-style comments, and then matches a quoted string, a word or a symbol. */
const pattern =
  /(?:\s|\/\*[^]*?\*\/|\/[^\n]*(?:\n|$))*(?:"((?:[^"\\\n]|\\[^])*)"|'((?:[^'\\\n]|\\[^])*)'|([\w$.\-\u0080-\uffff]+)|([^])|$)/y

/** Parses a login module: class, control flag, options and semicolon. Errors never include an option's value. */
export function parseJaas(text: string): Result<JaasModule, string> {
  const tokens = tokensOf(text)
  const module = readModule(tokens)
  return module.ok && tokens.length > 0 ? err('must have only one login module') : module
}

/** Parses an entire JAAS file into the login modules of each section, as in `KafkaServer { … };`. */
export function parseJaasFile(text: string): Result<ReadonlyMap<string, readonly JaasModule[]>, string> {
  const tokens = tokensOf(text)
  const sections = new Map<string, JaasModule[]>()
  while (tokens.length > 0) {
    const [name, brace] = tokens.splice(0, 2)
    if (name?.type !== 'text' || brace?.text !== '{') return err('needs sections, as in KafkaServer { … };')
    const modules: JaasModule[] = []
    while (tokens.length > 0 && tokens[0]!.text !== '}') {
      const module = readModule(tokens)
      if (!module.ok) return err(`${name.text} ${module.error}`)
      modules.push(module.value)
    }
    const end = tokens.splice(0, 2)
    if (end.map((token) => token.text).join('') !== '};') return err(`${name.text} must end with };`)
    sections.set(name.text, modules)
  }
  return ok(sections)
}

/** Consumes one module from the front of `tokens`. */
function readModule(tokens: Token[]): Result<JaasModule, string> {
  const [loginModule, flag] = tokens.splice(0, 2)
  if (loginModule?.type !== 'text') return err(`needs the class of a login module, as in ${example}`)
  if (flag?.type !== 'text' || !/^(?:required|requisite|sufficient|optional)$/i.test(flag.text)) {
    return err(`needs the word "required" after the class of the login module, as in ${example}`)
  }
  const options = new Map<string, string>()
  for (let token = tokens.shift(); token?.text !== ';' || token.type !== 'sign'; token = tokens.shift()) {
    if (token === undefined) return err('must end with a semicolon')
    if (token.type !== 'text') {
      return err(`has an invalid option ${after(options)}: put names with special characters in quotes`)
    }
    const [equals, value] = tokens.splice(0, 2)
    if (equals?.text !== '=' || value?.type !== 'text') {
      return err(`has no value for the option ${token.text}: ${quotes}`)
    }
    const [following] = tokens
    if (following !== undefined && following.type !== 'text' && following.text !== ';') {
      return err(`has an ambiguous value for the option ${token.text}: ${quotes}`)
    }
    options.set(token.text, value.text)
  }
  return ok({ loginModule: loginModule.text, options })
}

const quotes = 'put the value in double quotes'

function after(options: ReadonlyMap<string, string>): string {
  const last = [...options.keys()].at(-1)
  return last === undefined ? 'before the first option' : `after the option ${last}`
}

function tokensOf(text: string): Token[] {
  const tokens: Token[] = []
  pattern.lastIndex = 0
  while (pattern.lastIndex < text.length) {
    const [, double, single, word, sign] = pattern.exec(text)!
    const quoted = double ?? single
    if (quoted !== undefined) tokens.push({ type: 'text', text: unescape(quoted) })
    else if (word !== undefined) tokens.push({ type: 'text', text: word })
    else if (sign !== undefined) tokens.push({ type: 'sign', text: sign })
  }
  return tokens
}

const escapes: Readonly<Record<string, string>> = { a: '\u0007', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' }

/**
 * As in Java's StreamTokenizer, a backslash is followed by a letter that stands for a control character, by an octal
 * number, or by a literal character.
 */
function unescape(text: string): string {
  return text.replaceAll(/\\(?:([0-3]?[0-7]{1,2})|([^]))/g, (_, octal: string | undefined, char: string) =>
    octal === undefined ? (escapes[char] ?? char) : String.fromCodePoint(Number.parseInt(octal, 8))
  )
}
