using Barnabas.Client;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Cli;

/// <summary>Reads configs of topics: from the command line, and of many topics with few requests.</summary>
internal static class TopicConfigs
{
    /// <summary>
    /// The configs of a topic take about 4 KB of a response, so this many stay far below the largest that the client
    /// accepts.
    /// </summary>
    internal const int TopicsPerRequest = 1000;

    /// <summary>The last value of a name counts. Spaces around names and values do not belong to them.</summary>
    /// <exception cref="CommandFailure">A config is not of the form name=value.</exception>
    public static Dictionary<string, string> Parse(IEnumerable<string>? configs)
    {
        Dictionary<string, string> parsed = new(StringComparer.Ordinal);
        foreach ((string name, string value) in ClientProperties.Pairs(configs))
        {
            parsed[name.Trim()] = value.Trim();
        }

        return parsed;
    }

    /// <exception cref="KafkaException">The broker refuses to describe the configs of a topic.</exception>
    public static async Task<IReadOnlyDictionary<string, IReadOnlyList<ConfigEntry>>> ReadAsync(
        IReadOnlyList<string> topics, Func<DescribeConfigsRequest, Task<DescribeConfigsResponse>> send)
    {
        Dictionary<string, IReadOnlyList<ConfigEntry>> configs = new(StringComparer.Ordinal);
        foreach (string[] some in topics.Chunk(TopicsPerRequest))
        {
            DescribeConfigsRequest request = new();
            request.Resources.AddRange(some.Select(static topic => new DescribeConfigsRequest.DescribeConfigsResource
            {
                ResourceType = (sbyte)ConfigResourceType.Topic,
                ResourceName = topic,
                ConfigurationKeys = null,
            }));
            DescribeConfigsResponse response = await send(request).ConfigureAwait(false);
            if (response.Results.Count != some.Length)
            {
                throw new KafkaException(
                    ErrorCode.CorruptMessage,
                    $"DescribeConfigs returned {response.Results.Count} results instead of {some.Length}");
            }

            foreach (DescribeConfigsResponse.DescribeConfigsResult topic in response.Results)
            {
                new AdminResult(topic.ResourceName, (ErrorCode)topic.ErrorCode, topic.ErrorMessage).ThrowIfFailed();
                configs[topic.ResourceName] =
                [
                    .. topic.Configs.Select(static config => new ConfigEntry(
                        config.Name,
                        config.Value,
                        (ConfigSource)config.ConfigSource,
                        config.ReadOnly,
                        config.IsSensitive)),
                ];
            }
        }

        return configs;
    }
}
