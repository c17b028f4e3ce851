import type { Pages } from '../../ui/index.ts'
import { GroupList } from './group-list.tsx'
import { Group } from './group.tsx'

export const pages: Pages = { '/groups': GroupList, '/groups/:group': Group }
