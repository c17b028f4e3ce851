import { err, ok, type Result } from '@gregor/base'
import { ConfigResourceType } from '@gregor/config'
import { ErrorCode } from '@gregor/protocol'
import type {
  AlterableConfig as ReplacingConfig,
  AlterConfigsRequest,
  AlterConfigsResponseInput,
  AlterConfigsResourceResponseInput
} from '@gregor/protocol/messages/alter-configs'
import type {
  AlterableConfig,
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsResponseInput
} from '@gregor/protocol/messages/incremental-alter-configs'
import { copiedConfigRefusal } from '../links/link-rules.ts'
import { errorFields, type Operation, type Refusal, reject, REQUEST_RECORDS_MAX } from '../outcome.ts'
import { inSlices } from '../slices.ts'
import type { ControllerState } from '../state.ts'
import { type Altering, checkingDrains, type DrainCheck } from '../balance/drain-check.ts'
import { changeOf, valueless } from './config-operations.ts'
import { configChange, kindOf, type ConfigChange, type ConfigResource, type ResourceKind } from './config-resources.ts'
import { repeated } from './create-topics.ts'

/** The explicit configs that a resource will have. */
type RequestedConfigs = Result<ReadonlyMap<string, string>, Refusal>

/** IncrementalAlterConfigs (44): sets or deletes values, and appends to or subtracts from lists. */
export function incrementalAlterConfigs(
  request: IncrementalAlterConfigsRequest
): Operation<IncrementalAlterConfigsResponseInput> {
  return alterChecked(request, incremental)
}

/** AlterConfigs (33): replaces all explicit configs with the given ones. Older clients still use this API. */
export function alterConfigs(request: AlterConfigsRequest): Operation<AlterConfigsResponseInput> {
  return alterChecked(request, (_state, resource, kind) => replacing(resource.configs, kind))
}

interface AlterRequest<Resource> {
  readonly resources: readonly Resource[]
  readonly validateOnly: boolean
}
type Altered = ConfigResource & { readonly configs: readonly ReplacingConfig[] }
type RequestedConfigsOf<Resource> = (state: ControllerState, resource: Resource, kind: ResourceKind) => RequestedConfigs

function alterChecked<Resource extends Altered>(
  request: AlterRequest<Resource>,
  wantedOf: RequestedConfigsOf<Resource>
): Altering {
  return checkingDrains(request, (checks) => {
    const checkOf = ({ resourceType, resourceName }: Resource): DrainCheck | undefined =>
      resourceType === ConfigResourceType.broker ? checks.get(resourceName) : undefined
    return alterAll(
      request,
      (state, resource, kind) => {
        const problem = checkOf(resource)?.refusal
        return problem === undefined ? wantedOf(state, resource, kind) : err(problem)
      },
      // Brokers log every warning as a config that has no effect, which would be wrong for a drain that has started.
      (resource) => (request.validateOnly ? checkOf(resource)?.warning : undefined)
    )
  })
}

function alterAll<Resource extends Altered>(
  request: AlterRequest<Resource>,
  wantedOf: RequestedConfigsOf<Resource>,
  warningOf: (resource: Resource) => string | undefined
): Altering {
  const nameOf = ({ resourceType, resourceName }: Resource): string => `${resourceType} ${resourceName}`
  const twice = repeated(request.resources.map(nameOf))
  const responses: AlterConfigsResourceResponseInput[] = []
  return inSlices({
    items: request.resources,
    begin: (state) => (resource, recordsLeft) => {
      const changed = twice.has(nameOf(resource))
        ? reject(ErrorCode.INVALID_REQUEST, `Resource ${resource.resourceName} appears twice in the request`)
        : alterOne(state, resource, wantedOf)
      const outcome = changed.ok && changed.value.records.length > recordsLeft ? tooMany : changed
      const { resourceType, resourceName } = resource
      const warning = outcome.ok && { errorMessage: joined([warningOf(resource), outcome.value.warning]) }
      responses.push({ ...errorFields(outcome), ...warning, resourceType, resourceName })
      return outcome.ok && !request.validateOnly ? outcome.value.records : []
    },
    response: () => ({ responses })
  })
}

const joined = (warnings: readonly (string | undefined)[]): string | null =>
  warnings.filter((warning) => warning !== undefined).join(' ') || null

function alterOne<Resource extends Altered>(
  state: ControllerState,
  resource: Resource,
  wantedOf: RequestedConfigsOf<Resource>
): Result<ConfigChange, Refusal> {
  const kind = kindOf(state, resource)
  if (!kind.ok) return kind
  const [twice] = repeated(resource.configs.map(({ name }) => name))
  if (twice !== undefined) return reject(ErrorCode.INVALID_REQUEST, `Config ${twice} is changed twice in the request`)
  const wanted = wantedOf(state, resource, kind.value)
  if (!wanted.ok) return wanted
  const isTopic = resource.resourceType === ConfigResourceType.topic
  const copied = isTopic ? copiedConfigRefusal(state, resource.resourceName, wanted.value) : undefined
  return copied === undefined ? configChange(state, resource, { kind: kind.value, after: wanted.value }) : err(copied)
}

function incremental(
  state: ControllerState,
  { configs, ...resource }: ConfigResource & { readonly configs: readonly AlterableConfig[] },
  kind: ResourceKind
): RequestedConfigs {
  const after = new Map(state.image.configOverrides(resource.resourceType, resource.resourceName))
  for (const config of configs) {
    const key = kind.keyOf(config.name)
    const change = changeOf(config, key, () => key && kind.resolve(state, key, after)?.value)
    if (!change.ok) return change
    if (change.value === undefined) after.delete(config.name)
    else after.set(config.name, change.value)
  }
  return ok(after)
}

function replacing(configs: readonly ReplacingConfig[], { keyOf }: ResourceKind): RequestedConfigs {
  const after = new Map<string, string>()
  for (const { name, value } of configs) {
    if (value !== null) after.set(name, value)
    else if (keyOf(name)?.unsupported === undefined) return err(valueless([name]))
  }
  return ok(after)
}

const tooMany = reject(ErrorCode.POLICY_VIOLATION, `A request can change at most ${REQUEST_RECORDS_MAX} configs`)
