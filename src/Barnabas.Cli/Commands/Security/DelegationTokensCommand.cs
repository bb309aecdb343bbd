using System.CommandLine;
using Barnabas.Client;
using Barnabas.Kernel;
using Barnabas.Security;

namespace Barnabas.Cli;

/// <summary><c>barnabas delegation-tokens</c>, like <c>kafka-delegation-tokens</c> (KIP-48).</summary>
internal sealed class DelegationTokensCommand
{
    private readonly ClusterOptions _cluster = new();
    private readonly Option<bool> _create = SharedOptions.Flag("--create", "Create a token");
    private readonly Option<bool> _renew = SharedOptions.Flag("--renew", "Extend a token");
    private readonly Option<bool> _expire = SharedOptions.Flag("--expire", "Shorten a token, or remove it");
    private readonly Option<bool> _describe =
        SharedOptions.Flag("--describe", "Show the tokens that this user may see, with their HMACs");
    private readonly Option<string[]> _owners = SharedOptions.Value<string[]>(
        "--owner-principal", "User:name", "With --create: for this user. With --describe: only tokens of these");
    private readonly Option<string[]> _renewers = SharedOptions.Value<string[]>(
        "--renewer-principal", "User:name", "With --create: who may renew and expire the token besides its owner");
    private readonly Option<long?> _lifetime = SharedOptions.Value<long?>(
        "--max-life-time-period", "ms", "With --create: how long the token can be renewed; -1 for the longest time");
    private readonly Option<long?> _renewPeriod = SharedOptions.Value<long?>(
        "--renew-time-period", "ms", "With --renew: how long the token is valid from now; -1 for the longest time");
    private readonly Option<long?> _expiryPeriod = SharedOptions.Value<long?>(
        "--expiry-time-period", "ms", "With --expire: how long the token is valid from now; -1 removes it");
    private readonly Option<string?> _hmac =
        SharedOptions.Value<string?>("--hmac", "base64", "With --renew and --expire: the HMAC of the token");

    private DelegationTokensCommand()
    {
    }

    public static Command Create()
    {
        DelegationTokensCommand options = new();
        Command command = new("delegation-tokens", "Create, renew, expire and show delegation tokens")
        {
            options._create, options._renew, options._expire, options._describe, options._owners, options._renewers,
            options._lifetime, options._renewPeriod, options._expiryPeriod, options._hmac,
        };
        options._cluster.AddTo(command);
        command.Runs(options.RunAsync, options._cluster.Output);
        return command;
    }

    private static CommandFailure Missing(Option option) => new($"Missing required argument \"[{option.Name[2..]}]\"");

    private static TimeSpan? PeriodOf(long milliseconds) =>
        milliseconds < 0 ? null : TimeSpan.FromMilliseconds(Math.Min(milliseconds, TokenPrinter.TimeMaxMs / 2));

    private static string[] PrincipalsOf(ParseResult parsed, Option<string[]> option) => Array.ConvertAll(
        parsed.GetValue(option) ?? [],
        text => text.Trim().IndexOf(':', StringComparison.Ordinal) > 0
            ? text.Trim()
            : throw new CommandFailure($"{option.Name} must be in the format principalType:name, such as User:{text}"));

    private async Task<int> RunAsync(ParseResult parsed, Messages messages, CancellationToken cancellation)
    {
        Option<bool>[] actions = [_create, _renew, _expire, _describe];
        if (actions.Where(parsed.GetValue).ToArray() is not [var action])
        {
            throw new CommandFailure(
                "Command must include exactly one action: --create, --renew, --expire or --describe");
        }

        parsed.RefuseOthers(
            action,
            ([_owners], [_create, _describe]),
            ([_renewers, _lifetime], [_create]),
            ([_hmac], [_renew, _expire]),
            ([_renewPeriod], [_renew]),
            ([_expiryPeriod], [_expire]));
        TokenPrinter printer = new(_cluster.IsJson(parsed));
        await using KafkaAdmin admin = _cluster.NewAdmin(parsed, messages);
        try
        {
            await (action == _create ? CreateAsync(parsed, admin, printer, cancellation)
                : action == _describe ? DescribeAsync(parsed, admin, printer, cancellation)
                : ChangeAsync(parsed, admin, printer, action == _renew, cancellation)).ConfigureAwait(false);
            return 0;
        }
        catch (KafkaException error) when (RemedyFor(error.ErrorCode) is { } remedy)
        {
            throw new KafkaException(error.ErrorCode, remedy, inner: error);
        }
    }

    private static string? RemedyFor(ErrorCode error) => error switch
    {
        ErrorCode.DelegationTokenAuthDisabled =>
            "Delegation tokens are not enabled: set the same delegation.token.secret.key on all nodes",
        ErrorCode.DelegationTokenRequestNotAllowed =>
            "Tokens are managed only by users who log in with SASL or a certificate, and not with a token: "
            + "name such credentials in --command-config",
        _ => null,
    };

    private async Task CreateAsync(
        ParseResult parsed, KafkaAdmin admin, TokenPrinter printer, CancellationToken cancellation)
    {
        long lifetime = parsed.GetValue(_lifetime) ?? throw Missing(_lifetime);
        string[] renewers = PrincipalsOf(parsed, _renewers);
        string[] owners = PrincipalsOf(parsed, _owners);
        if (owners.Length > 1)
        {
            throw new CommandFailure($"A token has one owner: give {_owners.Name} once");
        }

        printer.Announce(
            $"Calling create token operation with renewers :{TokenPrinter.List(renewers)} , "
            + $"max-life-time-period :{lifetime}");
        printer.PrintCreated(await admin
            .CreateDelegationTokenAsync(PeriodOf(lifetime), renewers, owners.FirstOrDefault(), cancellation)
            .ConfigureAwait(false));
    }

    private async Task DescribeAsync(
        ParseResult parsed, KafkaAdmin admin, TokenPrinter printer, CancellationToken cancellation)
    {
        string[] owners = PrincipalsOf(parsed, _owners);
        printer.Announce(owners.Length == 0
            ? "Calling describe token operation for current user."
            : $"Calling describe token operation for owners: {TokenPrinter.List(owners)}");
        printer.PrintAll(await admin
            .DescribeDelegationTokensAsync(owners.Length == 0 ? null : owners, cancellation).ConfigureAwait(false));
    }

    private async Task ChangeAsync(
        ParseResult parsed, KafkaAdmin admin, TokenPrinter printer, bool renews, CancellationToken cancellation)
    {
        string text = parsed.GetValue(_hmac) ?? throw Missing(_hmac);
        Option<long?> option = renews ? _renewPeriod : _expiryPeriod;
        long period = parsed.GetValue(option) ?? throw Missing(option);
        if (SaslText.FromBase64(text) is not { Length: > 0 } hmac)
        {
            throw new CommandFailure($"{_hmac.Name} must be the HMAC of a token in base64, as --describe shows it");
        }

        string verb = renews ? "renew" : "expire";
        printer.Announce($"Calling {verb} token operation with hmac :{text} , {verb}-time-period :{period}");
        printer.PrintChanged(verb, await (renews
            ? admin.RenewDelegationTokenAsync(hmac, PeriodOf(period), cancellation)
            : admin.ExpireDelegationTokenAsync(hmac, PeriodOf(period), cancellation)).ConfigureAwait(false));
    }
}
