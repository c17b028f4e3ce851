import type { IconName, Pages } from '../ui/index.ts'

/** A navigation entry and all pages under its path. Their code is loaded on the first visit. */
export interface Area {
  readonly path: string
  readonly title: string
  readonly icon: IconName
  readonly load: () => Promise<{ readonly pages: Pages }>
}

export const navigation: readonly { readonly heading?: string; readonly areas: readonly Area[] }[] = [
  {
    areas: [
      { path: '/', title: 'Overview', icon: 'overview', load: () => import('../areas/overview/index.tsx') },
      { path: '/charts', title: 'Charts', icon: 'charts', load: () => import('../areas/charts/index.tsx') }
    ]
  },
  {
    heading: 'Data',
    areas: [
      { path: '/topics', title: 'Topics', icon: 'topics', load: () => import('../areas/topics/index.tsx') },
      { path: '/sql', title: 'SQL', icon: 'sql', load: () => import('../areas/sql/index.tsx') },
      { path: '/jobs', title: 'Jobs', icon: 'jobs', load: () => import('../areas/jobs/index.tsx') },
      {
        path: '/connectors',
        title: 'Connectors',
        icon: 'connectors',
        load: () => import('../areas/connectors/index.tsx')
      },
      { path: '/groups', title: 'Groups', icon: 'groups', load: () => import('../areas/groups/index.tsx') },
      { path: '/schemas', title: 'Schemas', icon: 'schemas', load: () => import('../areas/schemas/index.tsx') },
      {
        path: '/transactions',
        title: 'Transactions',
        icon: 'transactions',
        load: () => import('../areas/transactions/index.tsx')
      }
    ]
  },
  {
    heading: 'Cluster',
    areas: [
      { path: '/brokers', title: 'Brokers', icon: 'brokers', load: () => import('../areas/brokers/index.tsx') },
      { path: '/quorum', title: 'Quorum', icon: 'quorum', load: () => import('../areas/quorum/index.tsx') },
      { path: '/reassignments', title: 'Reassignments', icon: 'moves', load: () => import('../areas/moves/index.tsx') },
      { path: '/links', title: 'Links', icon: 'links', load: () => import('../areas/links/index.tsx') },
      { path: '/access', title: 'Access', icon: 'lock', load: () => import('../areas/access/index.tsx') }
    ]
  }
]

export function areaOf(path: string): Area | undefined {
  const start = `/${path.split('/')[1] ?? ''}`
  return navigation.flatMap(({ areas }) => areas).find((area) => area.path === start)
}
