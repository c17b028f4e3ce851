import type { Pages } from '../../ui/index.ts'
import { Access } from './access.tsx'

export const pages: Pages = { '/access': Access }
