/** A gRPC service definition with its handlers. */
import type { ServiceDefinition, UntypedServiceImplementation } from "@grpc/grpc-js";

export interface RpcService {
  readonly definition: ServiceDefinition;
  readonly implementation: UntypedServiceImplementation;
}
