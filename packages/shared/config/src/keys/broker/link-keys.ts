import { configKeys, listKey } from '../../config-key.ts'

export const linkKeys = configKeys({
  'gregor.link.clients': listKey({
    defaultValue: [],
    own: true,
    doc: 'The client config files that links use to log in to their source clusters, each as NAME=PATH. A link stores only the name, and reads the file when it connects. Set this key on all brokers.'
  })
})
