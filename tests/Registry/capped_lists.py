"""A proxy that cuts a registry's lists off, as a registry with a search limit does."""

import contextlib
import json
import threading
from collections.abc import Callable, Iterator
from http.server import BaseHTTPRequestHandler, HTTPServer


@contextlib.contextmanager
def capped_lists(call: Callable[[str], tuple[int, object]], limit: int) -> Iterator[str]:
    """Yields the URL of the proxy."""

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            status, body = call(f"GET {self.path}")
            self.send_response_only(status)
            self.end_headers()
            self.wfile.write(json.dumps(body[:limit] if isinstance(body, list) else body).encode())

    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()
