import type { Mutant } from './mutant.ts'

export const siteMutants: readonly Mutant[] = [
  {
    name: 'sites-leader-ignores-rule',
    in: 'updateSiteRule',
    find: "settings['min.insync.racks']",
    replace: '1',
    breaks:
      'The leader commits records that have reached only one site, while the controller still treats replicas in the other sites as eligible for leadership.',
    violates: ['P18', 'P5', 'P6'],
    sites: true
  },
  {
    name: 'sites-controller-ignores-rule',
    in: 'nextMembership',
    find: 'if (isEnoughInSync(isr, rules.minIsr, rules.sites))',
    replace: 'if (isEnoughInSync(isr, rules.minIsr, undefined))',
    breaks:
      'The last in-sync replica in another site leaves the ISR without remaining eligible for leadership, so it cannot take over.',
    violates: ['P18', 'L1'],
    sites: true
  },
  {
    name: 'sites-counts-zones',
    in: 'siteRuleOf',
    find: 'siteOfRack(rack)',
    replace: 'rack',
    breaks: 'Two zones of one site count as two sites.',
    violates: ['P18'],
    sites: true
  },
  {
    name: 'sites-lone-leader-drops-eligible',
    in: 'leadAlone',
    find: 'isEnoughInSync([leader], rules.minIsr, rules.sites)',
    replace: 'isEnoughInSync([leader], rules.minIsr, undefined)',
    breaks: 'After an eligible replica is elected, the replicas in the other sites are no longer eligible.',
    violates: ['P18', 'L1'],
    sites: true
  },
  {
    name: 'sites-default-not-shared',
    in: 'shareDefault',
    find: 'own > 1',
    replace: 'false',
    breaks: 'The min.insync.racks in server.properties has no effect.',
    violates: ['P18'],
    sites: true
  }
]
