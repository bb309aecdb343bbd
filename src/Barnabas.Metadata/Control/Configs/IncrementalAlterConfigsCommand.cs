using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata;

/// <summary>Changes single keys of configurations (KIP-339), each resource atomically.</summary>
public sealed class IncrementalAlterConfigsCommand(IncrementalAlterConfigsRequest request)
    : ControllerCommand<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse>(request)
{
    private const sbyte Set = 0;
    private const sbyte Delete = 1;
    private const sbyte Append = 2;
    private const sbyte Subtract = 3;

    /// <summary>
    /// True if the client has asked a broker, which has checked the request; false if it has asked the controller
    /// (KIP-919).
    /// </summary>
    public bool ThroughBroker { get; init; }

    /// <summary>
    /// The dynamic configuration of a resource after a change; null if the change is refused, which
    /// <see cref="Decide"/> explains.
    /// </summary>
    public static IReadOnlyDictionary<string, string>? Preview(
        IncrementalAlterConfigsRequest.AlterConfigsResource asked,
        IReadOnlyDictionary<string, string> current,
        IConfigValidation configs)
    {
        var proposed = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach ((string key, string value) in current)
        {
            proposed[key] = value;
        }

        try
        {
            AlterAll(configs, asked, proposed);
            return proposed;
        }
        catch (ControllerException)
        {
            return null;
        }
    }

    /// <summary>True if the change appends to this key or subtracts from it.</summary>
    public static bool EditsList(IncrementalAlterConfigsRequest.AlterConfigsResource asked, string key) =>
        asked.Configs.Exists(config => config.Name == key && config.ConfigOperation is Append or Subtract);

    public override ErrorCode Error => ErrorOf(Response.Responses, static resource => resource.ErrorCode);

    public override void Fail(ErrorCode error, string? message)
    {
        Response.Responses.Clear();
        foreach (IncrementalAlterConfigsRequest.AlterConfigsResource resource in Request.Resources)
        {
            AddResult(resource, error, message);
        }
    }

    internal override void Decide(ControllerStep step)
    {
        ConfigChanges.ForEachResource(
            step, Request.Resources, ToResource, resource => Alter(step, resource), AddResult);
        if (Request.ValidateOnly)
        {
            step.TruncateTo(0);
        }
    }

    private static ConfigResource ToResource(IncrementalAlterConfigsRequest.AlterConfigsResource resource) =>
        new((ConfigResourceType)resource.ResourceType, resource.ResourceName);

    private void Alter(ControllerStep step, IncrementalAlterConfigsRequest.AlterConfigsResource requested)
    {
        ConfigResource resource = ToResource(requested);
        var proposed = new SortedDictionary<string, string>(step.Image.ConfigsOf(resource), StringComparer.Ordinal);
        SortedSet<string> touched = AlterAll(step.Configs, requested, proposed);
        if (resource.Type == ConfigResourceType.Broker)
        {
            // These may begin with the list in the controller's file, so the broker has not checked their result.
            ConfigChanges.RequireReconfigurable(requested.Configs
                .Where(static config => config.ConfigOperation is Append or Subtract)
                .Select(static config => config.Name));
        }

        ConfigChanges.AddRecords(step, ThroughBroker, resource, proposed, touched);
    }

    /// <summary>Returns the names of the changed keys.</summary>
    private static SortedSet<string> AlterAll(
        IConfigValidation configs,
        IncrementalAlterConfigsRequest.AlterConfigsResource requested,
        SortedDictionary<string, string> proposed)
    {
        ConfigResource resource = ToResource(requested);
        var touched = new SortedSet<string>(StringComparer.Ordinal);
        foreach (IncrementalAlterConfigsRequest.AlterableConfig config in requested.Configs)
        {
            if (!touched.Add(config.Name))
            {
                throw new ControllerException(
                    ErrorCode.InvalidRequest,
                    "Error due to duplicate config keys");
            }

            Alter(configs, resource, proposed, config);
        }

        return touched;
    }

    private static void Alter(
        IConfigValidation configs,
        ConfigResource resource,
        SortedDictionary<string, string> proposed,
        IncrementalAlterConfigsRequest.AlterableConfig config)
    {
        if (config.ConfigOperation == Delete)
        {
            proposed.Remove(config.Name);
            return;
        }

        string value = config.Value ?? throw new ControllerException(
            ErrorCode.InvalidRequest,
            $"Null value not supported for : {config.Name}");
        switch (config.ConfigOperation)
        {
            case Set:
                proposed[config.Name] = value;
                break;
            case Append or Subtract when configs.IsList(resource.Type, config.Name):
                string? current = proposed.GetValueOrDefault(config.Name)
                    ?? configs.StaticValue(resource.Type, config.Name);
                string[] items = (current ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries);
                string[] changes = value.Split(',');
                proposed[config.Name] = string.Join(
                    ',', config.ConfigOperation == Append ? With(items, changes) : Without(items, changes));
                break;
            case Append or Subtract:
                string operation = config.ConfigOperation == Append ? "APPEND" : "SUBTRACT";
                throw new ControllerException(
                    ErrorCode.InvalidConfig,
                    $"Can't {operation} to key {config.Name} because its type is not LIST.");
            default:
                throw new ControllerException(
                    ErrorCode.InvalidRequest,
                    $"Unknown operation type {config.ConfigOperation} of {config.Name}.");
        }
    }

    private static IEnumerable<string> With(string[] items, string[] added)
    {
        var known = new HashSet<string>(items, StringComparer.Ordinal);
        return items.Concat(added.Where(known.Add));
    }

    /// <summary>An item that is in the list more than once is removed as often as it is named.</summary>
    private static IEnumerable<string> Without(string[] items, string[] removed)
    {
        Dictionary<string, int> left = new(removed.CountBy(static item => item), StringComparer.Ordinal);
        return items.Where(item => !left.TryGetValue(item, out int count) || (left[item] = count - 1) < 0);
    }

    private void AddResult(
        IncrementalAlterConfigsRequest.AlterConfigsResource resource,
        ErrorCode error,
        string? message) =>
        Response.Responses.Add(new IncrementalAlterConfigsResponse.AlterConfigsResourceResponse
        {
            ErrorCode = (short)error,
            ErrorMessage = message,
            ResourceType = resource.ResourceType,
            ResourceName = resource.ResourceName,
        });
}
