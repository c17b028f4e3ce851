import type { Pages } from '../../ui/index.ts'
import { BrokerList } from './broker-list.tsx'
import { Broker, BrokerConfigs } from './broker.tsx'

export const pages: Pages = { '/brokers': BrokerList, '/brokers/:id': Broker, '/brokers/:id/configs': BrokerConfigs }
