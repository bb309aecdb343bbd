export interface Acl {
  principal: string;
  host: string;
  resourceType: string;
  resourceName: string;
  patternType: "Literal" | "Prefixed";
  permission: "Allow" | "Deny";
  operation: string;
}

export interface ScramCredential {
  name: string;
  mechanism: string;
  iterations: number;
}

export interface Quota {
  /** A null name is the default of its kind. */
  entity: Record<string, string | null>;
  limits: Record<string, number>;
}
