import { render } from "preact";
import "./styles/base.css";

render(<h1>Barnabas</h1>, document.body);
