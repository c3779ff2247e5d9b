import { testPowerCuts } from "./power-cuts.ts";

testPowerCuts("adopted");
