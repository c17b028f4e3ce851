import { describe, expect, test } from '@jest/globals'
import { compileMappingRules } from '../src/principal-rules.ts'

const subject = 'CN=kafka1.example.com,OU=ServiceUsers,O=Example,C=US'

describe('principal mapping rules', () => {
  test.each([
    ['DEFAULT', subject, subject],
    ['', subject, undefined],
    ['RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/', subject, 'kafka1.example.com'],
    ['RULE:^CN=(.*?),OU=(.*?),O=(.*?),C=(.*?)$/$1@$2/L', subject, 'kafka1.example.com@serviceusers'],
    ['RULE:^.*[Cc][Nn]=([a-zA-Z0-9.]*).*$/$1/U', subject, 'KAFKA1.EXAMPLE.COM'],
    // The first matching rule applies, and a pattern must match the whole name.
    ['RULE:^CN=(.*?),O=Nobody$/$1/, RULE:^CN=(.*?)$/whole/ , DEFAULT', subject, 'whole'],
    ['RULE:CN=kafka1/short/,DEFAULT', subject, subject],
    ['RULE:^CN=(.*?),.*$/$1/', 'CN=alice', undefined],
    ['RULE:(?i)^cn=(.*)$/$1/', 'CN=alice', 'alice'],
    ['RULE:^CN=(.*)$/$1\\/home/', 'CN=alice', 'alice/home']
  ])('%s maps the subject to the expected principal', (rules, name, user) => {
    expect(compileMappingRules(rules)(name)).toBe(user)
  })

  // The expected names come from SslPrincipalMapper in Kafka 4.4.0.
  test.each([
    ['RULE:^CN=(?<user>[^,]*).*$/${user}/', 'CN=alice,OU=shop', 'alice'],
    ['RULE:^CN=.*$/$0/', 'CN=alice,OU=shop', 'CN=alice,OU=shop'],
    [String.raw`RULE:^CN=([^,]*).*$/$1\@corp/`, 'CN=alice,OU=shop', 'alice@corp'],
    [String.raw`RULE:^CN=([^,]*).*$/CORP\\$1/`, 'CN=alice,OU=shop', String.raw`CORP\alice`],
    [String.raw`RULE:^CN=(.*)$/$10\$/`, 'CN=alice', 'alice0$'],
    ['RULE:^CN=(x)?(.*)$/$1$2/', 'CN=alice', 'alice'],
    [String.raw`RULE:.*CN[\s]?=[\s]?([a-zA-Z0-9.]*)?.*/$1/`, 'OU=shop,CN=sr', 'sr'],
    ['RULE:(.*)/<$1>/', 'CN=alice', '<CN=alice><>'],
    ['RULE:CN=(.*?)/<$1>/', 'CN=alice', '<>alice'],
    ['RULE:(?i)cn=kate/admin/', 'CN=\u212Aate', undefined],
    ['RULE:(?i)cn=müller/admin/', 'CN=MÜLLER', undefined],
    ['RULE:(?iu)cn=müller/admin/', 'CN=MÜLLER', 'admin'],
    ['RULE:(?i)cn=([^a-z]+)/$1/', 'CN=ALICE', undefined],
    [String.raw`RULE:CN=(\p{Alpha}+)\h\Q(a.b)\E\u0021/$1/`, 'CN=alice (a.b)!', 'alice'],
    [String.raw`RULE:CN=([\w-.]+)/$1/`, 'CN=a-b.c', 'a-b.c'],
    ['RULE:CN=(.*)/$1/', 'CN=alice\r', undefined],
    [',RULE:x/y/,,DEFAULT,', 'CN=alice', 'CN=alice']
  ])('%s maps %j to the same name as Kafka does', (rules, name, user) => {
    expect(compileMappingRules(rules)(name)).toBe(user)
  })

  test.each([
    ['RULE:^CN=(?<user>.*)$/${name}/', 'has no group name'],
    ['RULE:^CN=(.*)$/$&/', '$ must be followed by a number or by {name}'],
    ['RULE:CN=([a-z&&[^x]]+)/$1/', 'nested classes and &&'],
    ['RULE:CN=([[:alpha:]]+)/$1/', 'nested classes and &&'],
    ['RULE:(?U)CN=(.*)/$1/', 'the flag U is not supported'],
    ['RULE:CN=(.*)*/$1/', '* repeats an expression that can match the empty string'],
    [String.raw`RULE:CN=(.)\12/$1/`, String.raw`\1 is not supported`],
    ['RULE:^CN=(.*)$/$1', '"RULE:^CN=(.*)$/$1" is not a valid rule: use DEFAULT, or RULE:pattern/replacement/'],
    ['DEFAULT,RULE:(?=x)/a/', 'the pattern (?=x) cannot be used'],
    ['RULE:(a++)/a/', 'the pattern (a++) cannot be used'],
    ['RULE:^CN=(.*)$/$2/', 'the pattern ^CN=(.*)$ has no group 2']
  ])('%s is rejected', (rules, message) => {
    expect(() => compileMappingRules(rules)).toThrow(message)
  })
})
