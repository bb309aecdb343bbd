using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>The endpoint types of DescribeCluster (KIP-919). Each listener answers for its own kind.</summary>
internal static class EndpointTypes
{
    public const sbyte Brokers = 1;
    public const sbyte Controllers = 2;

    /// <summary>
    /// The error response if the requested type is not this listener's; null if it matches.
    /// </summary>
    public static DescribeClusterResponse? Refuse(sbyte served, sbyte requested, short version)
    {
        if (requested == served)
        {
            return null;
        }

        bool isKnown = requested is Brokers or Controllers;
        // Version 0 has no such field, and its clients know neither error code.
        ErrorCode error = version == 0 ? ErrorCode.InvalidRequest
            : isKnown ? ErrorCode.MismatchedEndpointType
            : ErrorCode.UnsupportedEndpointType;
        return new DescribeClusterResponse
        {
            ErrorCode = (short)error,
            ErrorMessage = isKnown
                ? $"The request was sent to an endpoint of type {Name(served)}, but we wanted an endpoint of type "
                    + Name(requested)
                : $"Unsupported endpoint type {requested}",
        };
    }

    private static string Name(sbyte type) => type == Brokers ? "BROKER" : "CONTROLLER";
}
