import type { PageProps, Pages } from '../../ui/index.ts'
import { Configs } from '../configs/index.tsx'
import { Records } from '../records/records.tsx'
import { Partitions } from './partitions.tsx'
import { Groups } from './topic-groups.tsx'
import { TopicListPage } from './topic-list.tsx'
import { TopicPage } from './topic-page.tsx'

export const pages: Pages = {
  '/topics': TopicListPage,
  '/topics/:topic': ({ params }: PageProps<'topic'>) => (
    <TopicPage name={params.topic}>{(topic) => <Records topic={topic} />}</TopicPage>
  ),
  '/topics/:topic/partitions': ({ params }: PageProps<'topic'>) => (
    <TopicPage name={params.topic}>{(topic) => <Partitions topic={topic} />}</TopicPage>
  ),
  '/topics/:topic/groups': ({ params }: PageProps<'topic'>) => (
    <TopicPage name={params.topic}>{({ name }) => <Groups topic={name} />}</TopicPage>
  ),
  '/topics/:topic/configs': ({ params }: PageProps<'topic'>) => (
    <TopicPage name={params.topic}>{({ name }) => <Configs type="topic" name={name} />}</TopicPage>
  )
}
