import type { Pages } from '../../ui/index.ts'
import { SubjectList } from './subject-list.tsx'
import { Subject } from './subject.tsx'

export const pages: Pages = { '/schemas': SubjectList, '/schemas/:subject': Subject }
