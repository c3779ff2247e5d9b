/** A gRPC service: what it offers, and what answers. */
import type { ServiceDefinition, UntypedServiceImplementation } from "@grpc/grpc-js";

export interface RpcService {
  readonly definition: ServiceDefinition;
  readonly implementation: UntypedServiceImplementation;
}
