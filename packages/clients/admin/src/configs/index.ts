export { alterConfigs, applyConfigs, checkConfigs, type ConfigChange } from './alter.ts'
export { describeConfigs } from './describe.ts'
export {
  type ConfigEntry,
  configsOf,
  configsOfOne,
  connectionFor,
  requestName,
  type Resource,
  type ResourceKind,
  resourceText,
  sourceText
} from './resources.ts'
