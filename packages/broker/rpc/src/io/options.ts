import { isIP } from 'node:net'
import type { ChannelOptions, ServerOptions } from '@grpc/grpc-js'
import { addressText, type HostPort } from '@gregor/base'
import type { PeerLimits } from '../limits.ts'
import { listAlgorithmsOnRejection } from './compression.ts'

function commonOptions(limits: PeerLimits): ChannelOptions {
  return {
    'grpc.max_send_message_length': limits.messageBytesMax,
    'grpc.max_receive_message_length': limits.messageBytesMax,
    'grpc.keepalive_time_ms': limits.keepaliveTimeMs,
    'grpc.keepalive_timeout_ms': limits.keepaliveTimeoutMs,
    'grpc.enable_channelz': 0
  }
}

export function serverOptions(limits: PeerLimits): ServerOptions {
  return {
    ...commonOptions(limits),
    'grpc.max_concurrent_streams': limits.streamsPerConnectionMax,
    interceptors: [listAlgorithmsOnRejection]
  }
}

export function channelOptions(limits: PeerLimits): ChannelOptions {
  return {
    ...commonOptions(limits),
    // A channel that has its own subchannel pool connects immediately, even while other channels are backing off.
    'grpc.use_local_subchannel_pool': 1,
    'grpc-node.flow_control_window': limits.receiveWindowBytes,
    // Disable transparent retries, because requests may have side effects. This also removes the retry buffer, so a
    // write completes only when it reaches the connection. The send window relies on that.
    'grpc.enable_retries': 0,
    'grpc.per_rpc_retry_buffer_size': 0,
    // Connect to peers directly. Ignore any proxy in the environment and any service configs in DNS.
    'grpc.enable_http_proxy': 0,
    'grpc.service_config_disable_resolution': 1
  }
}

export function grpcTarget(address: HostPort): string {
  const family = isIP(address.host)
  return `${family === 0 ? 'dns' : `ipv${family}`}:${addressText(address)}`
}
