import { describe, expect, test } from '@jest/globals'
import { parseJaas, parseJaasFile } from '../../src/sasl/jaas.ts'

const plain = 'org.apache.kafka.common.security.plain.PlainLoginModule'

function optionsOf(text: string): Record<string, string> {
  const parsed = parseJaas(`${plain} required ${text};`)
  if (!parsed.ok) throw new Error(parsed.error)
  return Object.fromEntries(parsed.value.options)
}

describe('sasl.jaas.config', () => {
  test.each([
    ['user_alice="a secret" user_bob=\'single\'', { user_alice: 'a secret', user_bob: 'single' }],
    [String.raw`password="say \"hi\" \\ \101"`, { password: String.raw`say "hi" \ A` }],
    ['"user_a@b.c"="x;y=z" ', { 'user_a@b.c': 'x;y=z' }],
    ['username=bare-word.1 // a comment\n password="//none" /* = */', { username: 'bare-word.1', password: '//none' }],
    ['user_alice=123', { user_alice: '123' }],
    ['', {}]
  ])('parses the options %s', (text, options) => {
    expect(optionsOf(text)).toEqual(options)
  })

  test.each([
    [`${plain} required user_alice="secret"`, 'must end with a semicolon'],
    [`${plain} required user_alice=secret@1;`, 'user_alice'],
    [`${plain} required user_alice=secret#1;`, 'user_alice'],
    [`${plain} required user_alice=secret/1;`, 'must end with a semicolon'],
    [`${plain} required user_alice=;`, 'no value for the option user_alice'],
    [`${plain} required user_alice="secret;`, 'no value for the option user_alice'],
    [`${plain} required user_alice="secret" user_b@c="secret";`, 'user_b'],
    [`${plain} user_alice="secret";`, 'required'],
    [`${plain} required; ${plain} required;`, 'only one login module'],
    ['', 'class of a login module']
  ])('%s is rejected with an error that reveals no password', (text, says) => {
    const parsed = parseJaas(text)
    expect(parsed.ok ? '' : parsed.error).toContain(says)
    expect(parsed.ok ? '' : parsed.error).not.toContain('secret')
  })
})

test('a JAAS file is parsed into sections that have one login module per mechanism', () => {
  const text = `// of old
external.KafkaServer {
  ${plain} required user_alice="a;}b";
  org.apache.kafka.common.security.scram.ScramLoginModule required;
};
Client {};
`
  const parsed = parseJaasFile(text)
  const sections = parsed.ok ? Array.from(parsed.value, ([name, modules]) => [name, modules.length]) : parsed.error
  expect(sections).toEqual([
    ['external.KafkaServer', 2],
    ['Client', 0]
  ])
  expect(parseJaasFile('KafkaServer { com.corp.Login; };').ok).toBe(false)
  expect(parseJaasFile(`KafkaServer { ${plain} required; }`)).toMatchObject({ error: 'KafkaServer must end with };' })
})
