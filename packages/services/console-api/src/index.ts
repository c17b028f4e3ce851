import type { Route } from '@gregor/http'
import { accessRoutes } from './access/index.ts'
import { brokersRoutes } from './brokers/index.ts'
import { configsRoutes } from './configs/index.ts'
import { groupsRoutes } from './groups/index.ts'
import { jobsRoutes } from './jobs/index.ts'
import { linksRoutes } from './links/index.ts'
import { movesRoutes } from './moves/index.ts'
import { overviewRoutes } from './overview/index.ts'
import { quorumRoutes } from './quorum/index.ts'
import { recordsRoutes } from './records/index.ts'
import { schemasRoutes } from './schemas/index.ts'
import { sqlRoutes } from './sql/index.ts'
import { topicsRoutes } from './topics/index.ts'
import { transactionsRoutes } from './transactions/index.ts'
import { vitalsRoutes } from './vitals/index.ts'
import type { LocalNode } from './vitals/vitals.ts'

export type * from './vitals/vitals.ts'

export const consoleRoutes = (local: LocalNode): readonly Route[] => [
  ...overviewRoutes(local),
  ...vitalsRoutes(local),
  ...brokersRoutes(local),
  ...quorumRoutes(local),
  ...movesRoutes,
  ...linksRoutes,
  ...topicsRoutes(local),
  ...recordsRoutes,
  ...sqlRoutes,
  ...jobsRoutes,
  ...configsRoutes,
  ...groupsRoutes,
  ...schemasRoutes,
  ...transactionsRoutes,
  ...accessRoutes
]
export { consoleCalls } from './overview/index.ts'
export { tierVitals } from './vitals/tier-vitals.ts'
