import { features, finalizedLevel } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { UpdateFeaturesApi } from '@gregor/protocol/messages/update-features'
import { forwardChange, type ForwardChangePorts } from '../requests/forward-change.ts'
import { serve } from '../requests/api-registry.ts'

/**
 * UpdateFeatures: v0-2
 *
 * Behavior:
 * - The request is forwarded to the active controller (KIP-584). This broker then waits, up to the request's timeout,
 *   until its own ApiVersions responses have the new level.
 * - Only the levels of Gregor's own features, share.version, streams.version and transaction.version can be changed.
 * - A level can be raised only if all nodes support it.
 * - If one update fails, they all fail.
 *
 * Version notes:
 * - v1: upgrade types, validateOnly (KIP-778); v2: no per-feature results
 */
export const updateFeaturesHandler = serve(UpdateFeaturesApi, (ports: ForwardChangePorts) => ({
  handle: (request, context) => {
    const wanted = new Map(request.featureUpdates.map(({ feature, maxVersionLevel }) => [feature, maxVersionLevel]))
    const changed = features.filter(({ name }) => wanted.has(name))
    return forwardChange(ports, UpdateFeaturesApi, request, context, {
      isVisible: ({ errorCode }, image) =>
        errorCode !== ErrorCode.NONE ||
        changed.every((feature) => finalizedLevel(image, feature) === wanted.get(feature.name))
    })
  },
  failed: (failure) => ({ ...failure, results: [] })
}))
