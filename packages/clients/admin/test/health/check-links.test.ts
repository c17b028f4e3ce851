import { expect, test } from '@jest/globals'
import { evaluate, type Facts } from '../../src/health/index.ts'
import { linkProblem, withLink } from './link-facts.ts'
import { facts, withVitals } from './support.ts'

const linksCheck = (change: Partial<Facts>) => evaluate(facts(change)).find(({ name }) => name === 'links')

test('the check shows the recovery point of a healthy link, and is omitted if there are no links', () => {
  expect(linksCheck(withLink({}))).toMatchObject({ summary: 'dr has a recovery point of 400 ms', findings: [] })
  expect(linksCheck({})).toBeUndefined()
})

test('the check does not pass if the status is unreadable or the recovery point is unknown', () => {
  expect(linksCheck({ links: { failure: 'timed out' } })).toMatchObject({ summary: null })
  const unknown = withLink({ recoveryPointSeconds: null, problems: [linkProblem('recovery-point-unknown')] })
  expect(linksCheck(unknown)).toMatchObject({ summary: null, findings: [{ condition: 'link-waits' }] })
})

test("a problem on one link is not treated as the cause of another link's lag", () => {
  const behind = { recoveryPointSeconds: 90 }
  const failing = { ...behind, problems: [linkProblem('source-unreachable', ['orders'])] }
  const { findings } = linksCheck(withLink(failing, { ...behind, name: 'other' }))!
  expect(findings.map(({ id, causedBy }) => [id, causedBy])).toEqual([
    ['link-fails dr source-unreachable orders', []],
    ['link-behind dr', ['link-fails dr source-unreachable orders']],
    ['link-behind other', []]
  ])
  expect(findings[0]).toMatchObject({
    level: 'problem',
    what: 'link dr (orders) has a problem: the source has a fault',
    todo: 'check the source'
  })
})

test('a leader that does not report is a problem, except during an upgrade, when the check is incomplete', () => {
  const silent = withLink({ problems: [linkProblem('no-leader'), linkProblem('source-unreachable')] })
  const conditionsOf = (change: Partial<Facts>) => linksCheck(change)!.findings.map(({ condition }) => condition)
  expect(conditionsOf(silent)).toEqual(['link-fails', 'link-fails'])
  expect(conditionsOf({ ...silent, ...withVitals({ version: '0.1.0' }) })).toEqual(['link-fails', 'not-checked'])
})
