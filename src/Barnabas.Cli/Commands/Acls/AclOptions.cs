using System.CommandLine;

namespace Barnabas.Cli;

/// <summary>The options of <c>acls</c>, and which of them go together.</summary>
internal sealed class AclOptions
{
    public Option<bool> List { get; } = SharedOptions.Flag("--list", "List ACLs: all, or those of the resources");

    public Option<bool> Add { get; } = SharedOptions.Flag("--add", "Add ACLs");

    public Option<bool> Remove { get; } =
        SharedOptions.Flag("--remove", "Remove ACLs: those of the principals, or all of the resources");

    public Option<bool> Explain { get; } = SharedOptions.Flag(
        "--explain", "Show which ACL allows or denies operations to --principal, and what to change; exit code 2 if "
        + "any is denied");

    public Option<string[]> Topic { get; } = Many("--topic", "topic", "A topic, or * for all");

    public Option<string[]> Group { get; } = Many("--group", "group", "A consumer group, or * for all");

    public Option<bool> Cluster { get; } = SharedOptions.Flag("--cluster", "The cluster");

    public Option<string[]> TransactionalId { get; } =
        Many("--transactional-id", "id", "A transactional id, or * for all");

    public Option<string[]> DelegationToken { get; } =
        Many("--delegation-token", "id", "A delegation token, or * for all");

    public Option<string[]> UserPrincipal { get; } =
        Many("--user-principal", "principal", "A user as a resource, for CreateTokens and DescribeTokens");

    public Option<string?> PatternType { get; } = SharedOptions.Value<string?>(
        "--resource-pattern-type",
        "literal|prefixed|any|match",
        "How names of resources are compared, by default literal. To list and remove also any: both types with exactly "
        + "this name, and match: all ACLs that apply to this name");

    public Option<string[]> Operation { get; } = Many(
        "--operation",
        "operation",
        "Read, Write, Create, Delete, Alter, Describe, ClusterAction, DescribeConfigs, AlterConfigs, IdempotentWrite, "
        + "CreateTokens, DescribeTokens, TwoPhaseCommit, or by default All");

    public Option<bool> Producer { get; } = SharedOptions.Flag(
        "--producer", "What a producer needs: Write, Describe and Create on topics, Write and Describe on "
        + "transactional ids");

    public Option<bool> Idempotent { get; } =
        SharedOptions.Flag("--idempotent", "With --producer: also IdempotentWrite on the cluster");

    public Option<bool> Consumer { get; } =
        SharedOptions.Flag("--consumer", "What a consumer needs: Read and Describe on topics, Read on groups");

    public Option<string[]> AllowPrincipal { get; } =
        Many("--allow-principal", "principal", "Who is allowed: User:name, Group:name, or User:* for everybody");

    public Option<string[]> AllowHost { get; } =
        Many("--allow-host", "address", "From which IP address or CIDR range, by default * for all");

    public Option<string[]> DenyPrincipal { get; } =
        Many("--deny-principal", "principal", "Who is denied, whatever other ACLs allow");

    public Option<string[]> DenyHost { get; } =
        Many("--deny-host", "address", "From which IP address or CIDR range it is denied, by default * for all");

    public Option<string[]> Principal { get; } = Many(
        "--principal", "principal", "With --list: only its ACLs. With --explain: the user, and then its groups");

    public Option<string?> Host { get; } =
        SharedOptions.Value<string?>("--host", "address", "With --explain: the IP address of the client");

    public Option<bool> Force { get; } = SharedOptions.Flag("--force", "Remove without asking");

    public void AddTo(Command command)
    {
        Option[] all =
        [
            List, Add, Remove, Explain, Topic, Group, Cluster, TransactionalId, DelegationToken, UserPrincipal,
            PatternType, Operation, Producer, Idempotent, Consumer, AllowPrincipal, AllowHost, DenyPrincipal, DenyHost,
            Principal, Host, Force,
        ];
        Array.ForEach(all, command.Options.Add);
    }

    /// <exception cref="CommandFailure">There is not exactly one, or other options do not fit.</exception>
    public Option ActionOf(ParseResult parsed)
    {
        if (Array.FindAll([List, Add, Remove, Explain], parsed.GetValue) is not [var action])
        {
            throw new CommandFailure("Command must include exactly one action: --list, --add, --remove, --explain.");
        }

        parsed.RefuseOthers(
            action,
            ([AllowPrincipal, AllowHost, DenyPrincipal, DenyHost], [Add, Remove]),
            ([Producer, Consumer], [Add, Remove, Explain]),
            ([Principal], [List, Explain]),
            ([PatternType], [List, Add, Remove]),
            ([Host], [Explain]));
        foreach (Option<bool> role in Array.FindAll([Producer, Consumer], parsed.GetValue))
        {
            parsed.Refuse(Operation, role);
            parsed.Refuse(DenyPrincipal, role);
            parsed.Refuse(DenyHost, role);
        }

        return ProblemOf(parsed) is { } problem ? throw new CommandFailure(problem) : action;
    }

    private static Option<string[]> Many(string name, string helpName, string description) =>
        SharedOptions.Value<string[]>(name, helpName, $"{description}; may be repeated");

    private string? ProblemOf(ParseResult parsed)
    {
        bool isProducer = parsed.GetValue(Producer);
        bool hasOthers = !isProducer && (parsed.GetValue(Cluster) || parsed.IsGiven(TransactionalId));
        bool hasPrincipals = parsed.IsGiven(AllowPrincipal) || parsed.IsGiven(DenyPrincipal);
        return isProducer && !parsed.IsGiven(Topic) ? "With --producer you must specify a --topic"
            : parsed.GetValue(Idempotent) && !isProducer
                ? "The --idempotent option is only available if --producer is set"
            : parsed.GetValue(Consumer) && (!parsed.IsGiven(Topic) || !parsed.IsGiven(Group) || hasOthers)
                ? "With --consumer you must specify a --topic and a --group and no --cluster or --transactional-id "
                    + "option should be specified."
            // Otherwise --remove would ignore host and operation, and remove all ACLs of the resource.
            : parsed.GetValue(Remove) && parsed.IsGiven(Operation) && !hasPrincipals
                ? "With --remove, --operation needs --allow-principal or --deny-principal"
            : parsed.IsGiven(AllowHost) && !parsed.IsGiven(AllowPrincipal) ? "--allow-host needs --allow-principal"
            : parsed.IsGiven(DenyHost) && !parsed.IsGiven(DenyPrincipal) ? "--deny-host needs --deny-principal"
            : null;
    }
}
